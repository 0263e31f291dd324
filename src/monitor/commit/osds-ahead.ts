/**
 * Detects OSDs that have a newer osdmap than the leader. A map is committed before any OSD gets it, so this happens only if the monitors'
 * store was rolled back, by restoring an old backup or a virtual machine's disk. Once such a leader has committed more epochs than the OSDs
 * have, the OSDs adopt its map, and delete every pool that the map lacks.
 *
 * So the leader commits no new osdmap while there is such an OSD. Commands fail with the reason; messages wait.
 * `monclave_accept_older_osdmap` lists the OSDs whose maps may be lost. A store that is marked as restored does not wait
 * for such an OSD to appear: see service/osdmap/restored.ts.
 *
 * Differs (safe): While an OSD reports a newer osdmap than the leader has, as after a rollback of the monitors' stores, the leader
 *          commits no new osdmap. Ceph does not notice such OSDs.
 * Source: ceph src/osd/OSD.cc OSD::handle_osd_map, OSD::ms_handle_connect, which sends an epoch in each new session.
 */
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import type { Request, ServicePendings } from '#service/contract.ts'
import { olderOsdmapSummary, type OsdsAhead } from '#service/health/older-osdmap.ts'
import { withChanges } from '#service/kv/state.ts'
import { osdOfRequest } from '#service/osdmap/message/sender.ts'
import {
  acceptedOsds,
  UNCONFIRMED_OSD_PREFIX,
  forkOf,
  hasRestoreMarker,
  UNCONFIRMED_OSDMAP_TEXT,
  UNCONFIRMED_KEY,
} from '#service/osdmap/restored.ts'
import type { MonitorState } from '../core/state.ts'
import type { Turn } from '../core/turn.ts'

/** Records that an OSD has a newer map. The request must be one that only this OSD can send. */
export const recordNewerOsdmap = (turn: Turn<'request'>, request: Request, epoch: bigint): void => {
  const { osdsAhead, services, phase } = turn.state
  const { map } = services.osdmap
  const osd = osdOfRequest(request)
  if (phase !== 'leader' || !osdExists(map, osd)) return
  if (BigInt(osdsAhead.get(osd) ?? map.epoch) >= epoch) return
  turn.update({ osdsAhead: new Map(osdsAhead).set(osd, Number(epoch)) })
  turn.log(0, `osd.${osd} has osdmap ${epoch}, and the newest here is ${map.epoch}`)
}

/** An OSD that is not active sends no beacon, and its boot may have to wait behind one of the last two. */
const CONFIRMING: ReadonlySet<string> = new Set(['MOSDBeacon', 'MOSDBoot', 'MOSDFull', 'MOSDMarkMeDead'])

/**
 * After a restore, returns the kv change that clears the mark of an awaited or absent OSD when that OSD reports its epoch. The request must
 * have passed the readability check, so that the store contains that epoch.
 * Source: `Confirm` in spec/MonRestore.tla.
 */
export const restoreConfirmationOf = (
  state: MonitorState,
  { message, session }: Request,
): Pick<ServicePendings, 'kv'> | undefined => {
  if (!CONFIRMING.has(message._tag) || !('version' in message)) return undefined
  const osd = osdOfRequest({ session })
  const fork = forkOf(state, osd)
  if (fork !== undefined && message.version > fork.epoch) return undefined
  const key = fork?.key ?? `${UNCONFIRMED_OSD_PREFIX}${osd}`
  return state.pendings !== undefined && hasRestoreMarker(state, key)
    ? { kv: withChanges(state.pendings.kv, [[key, undefined]]) }
    : undefined
}

/** Returns the OSDs that are ahead, except those listed in monclave_accept_older_osdmap. */
export const osdsAheadOf = ({ osdsAhead, services, config }: MonitorState): OsdsAhead => {
  if (osdsAhead.size === 0) return osdsAhead
  const accepted = acceptedOsds(config.options)
  const { epoch } = services.osdmap.map
  return new Map([...osdsAhead].filter(([osd, osdEpoch]) => osdEpoch > epoch && !accepted.has(osd)))
}

/** Why no new osdmap may be committed now; undefined when nothing prevents it. */
export const osdmapBlockReason = (state: MonitorState): string | undefined => {
  const ahead = osdsAheadOf(state)
  if (ahead.size > 0)
    return `${olderOsdmapSummary(ahead, state.services.osdmap.map.epoch)}: see ceph health detail`
  return hasRestoreMarker(state, UNCONFIRMED_KEY)
    ? `${UNCONFIRMED_OSDMAP_TEXT}: see ceph health detail`
    : undefined
}
