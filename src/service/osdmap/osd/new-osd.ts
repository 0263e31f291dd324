/** Creates OSDs. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_allocate_osd_id, do_osd_create, validate_osd_create. */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { Table } from '#base/table.ts'
import { ERRNO } from '#ceph/errno.ts'
import { setDeviceClass } from '#ceph/map/crush/class-edit.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { OSD_SUMMARIES, osdExists, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { failed } from '#service/command/reply.ts'
import type { Command, CommandReply, Context, ServicePendings } from '#service/contract.ts'
import { crushDraft, withCrush } from '../crush/crush-change.ts'
import { linesOrJson } from '../output.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

const ID_DIGITS = 10

/** `uuid id` for each existing OSD. Several may have the same uuid: destroyed ones have none. */
const uuidsAndIds = OSD_SUMMARIES.define(
  Table.empty<string, number>(),
  (table, { uuid, state }, id, sign) => {
    if ((state & OSD_STATE.EXISTS) === 0) return table
    const key = `${uuid} ${String(id).padStart(ID_DIGITS)}`
    return sign > 0 ? table.with(key, id) : table.without(key)
  },
)

const freeIds = OSD_SUMMARIES.define(Table.empty<number, true>(), (ids, { state }, id, sign) => {
  if ((state & OSD_STATE.EXISTS) !== 0) return ids
  return sign > 0 ? ids.with(id, true) : ids.without(id)
})

/** The first existing OSD with that uuid. */
const osdOfUuid = (map: OsdMap, uuid: string): number | undefined => {
  const [id] = uuidsAndIds(map.osds).values(uuid)
  return id !== undefined && osdOf(map, id).uuid === uuid ? id : undefined
}

/** Checks whether an OSD can be created now. On success, returns its id if it already exists, and otherwise undefined. */
export const checkNewOsd = (
  context: Context,
  uuid: string,
  id: number | undefined,
  isReplacement: boolean,
): E.Either<CommandReply, number | undefined> => {
  const { map } = context.services.osdmap
  const existing = osdOfUuid(map, uuid)
  if (existing !== undefined)
    return id !== undefined && id !== existing
      ? E.left(failed(ERRNO.EEXIST, `uuid ${uuid} already in use for different id ${existing}`))
      : E.right(existing)
  if (id === undefined) return E.right(undefined)
  // Differs (safe): `osd new` and `osd create` refuse an id of mon_max_osd or higher; Ceph accepts it and can run out of memory.
  const limit = context.options.int('mon_max_osd')
  if (id >= limit)
    return E.left(
      failed(ERRNO.ERANGE, `cannot create osd.${id}: the id must be less than conf.mon_max_osd (${limit})`),
    )
  return !isReplacement && osdExists(map, id)
    ? E.left(failed(ERRNO.EINVAL, `id ${id} already in use and does not match uuid ${uuid}`))
    : E.right(undefined)
}

/** The lowest id below `max_osd` that is free; else `max_osd`. */
export const freeOsdId = ({ osds }: OsdMap): number => freeIds(osds).firstKey ?? osds.length

/** Adds a new OSD to the pending change. Setting the weight creates the OSD; the state change only marks it as new. */
export const withNewOsd = (
  context: Context,
  pendings: ServicePendings,
  osd: number,
  uuid: string | undefined,
  deviceClass = '',
): OsdmapPending => {
  const { map } = context.services.osdmap
  const pendingWithClass =
    deviceClass === '' ? pendings.osdmap : withClass(context, pendings, osd, deviceClass)
  const { inc } = pendingWithClass
  return withInc(pendingWithClass, {
    ...(map.osds.length <= osd ? { newMaxOsd: osd + 1 } : {}),
    newWeight: withEntry(inc.newWeight, osd, OSD_WEIGHT_IN),
    newState: withEntry(inc.newState, osd, OSD_STATE.NEW),
    ...(uuid === undefined ? {} : { newUuid: withEntry(inc.newUuid, osd, uuid) }),
  })
}

// Sets a new OSD's device class. An existing class is kept, because the request may be a retry.
const withClass = (context: Context, pendings: ServicePendings, osd: number, name: string): OsdmapPending => {
  const draft = crushDraft(context, pendings)
  draft.maxDevices = Math.max(draft.maxDevices, osd + 1)
  if (!draft.itemNames.has(osd)) draft.itemNames.set(osd, `osd.${osd}`)
  if (draft.deviceClasses.has(osd)) return pendings.osdmap
  setDeviceClass(draft, [osd], name)
  return withCrush(pendings.osdmap, draft)
}

/** The reply to a client that created an OSD. */
export const createdOsdReply = (command: Command, id: number): CommandReply =>
  linesOrJson(
    command,
    () => ({ osdid: id }),
    () => id.toString(),
  )
