/** The osdmap service's message handlers, by message type. */
import type { MessageHandlers } from '#service/message/message-handler.ts'
import { osdAlive } from '../osd/message/alive.ts'
import { osdBeacon } from '../osd/message/beacon.ts'
import { osdBoot } from '../osd/message/boot.ts'
import { osdFailure } from '../osd/message/failure.ts'
import { osdFull } from '../osd/message/full.ts'
import { osdMarkMeDead, osdMarkMeDown } from '../osd/message/mark-me-down.ts'
import { osdPgCreated } from '../pg/message/pg-created.ts'
import { osdPgReadyToMerge } from '../pg/message/pg-ready-to-merge.ts'
import { osdPgTemp } from '../pg/message/pg-temp.ts'
import { getPurgedSnaps } from '../pool/message/get-purged-snaps.ts'
import { poolOp } from '../pool/message/pool-op.ts'
import { removeSnaps } from '../pool/message/remove-snaps.ts'
import { getOsdMap } from './get-osd-map.ts'

export const MESSAGE_HANDLERS: MessageHandlers = {
  MMonGetOSDMap: getOsdMap,
  MPoolOp: poolOp,
  MOSDBoot: osdBoot,
  MOSDAlive: osdAlive,
  MOSDMarkMeDown: osdMarkMeDown,
  MOSDMarkMeDead: osdMarkMeDead,
  MOSDFailure: osdFailure,
  MOSDBeacon: osdBeacon,
  MOSDFull: osdFull,
  MOSDPGTemp: osdPgTemp,
  MOSDPGCreated: osdPgCreated,
  MOSDPGReadyToMerge: osdPgReadyToMerge,
  MRemoveSnaps: removeSnaps,
  MMonGetPurgedSnaps: getPurgedSnaps,
}
