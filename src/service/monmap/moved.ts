/**
 * Commits the addresses of monitors that have moved (monitor/quorum/monmap/move.ts), and tracks their previous addresses and the OSDs that
 * have not reconnected.
 *
 * Running daemons and clients know only the old monmap, so they cannot discover the new addresses by themselves. They recover when they
 * reach a monitor at a previous address: that monitor sends the new monmap, and they reconnect.
 *
 * Keys: the config-key `monclave/moved`. It lists monmap epochs instead of addresses, so that a client that may set config-keys
 *       cannot make monitors listen on arbitrary ports.
 * Source: ceph src/mon/MonClient.cc MonClient::handle_monmap, build_initial_monmap.
 */
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { type EntityAddrvec, ipOf, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { moveMons } from '#ceph/map/mon-map/edit.ts'
import { type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddr } from '#ceph/map/mon-map/rank.ts'
import { osdExists, osdIds, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { Context, ServicePendings, UpdateResult } from '../contract.ts'
import { KV_PREFIX, withChanges } from '../kv/state.ts'
import { clusterLog } from '../proposal/effects.ts'
import { earliestNow, latestNow } from '../proposal/time.ts'
import { withMonmap } from './change.ts'
import { storedMonmap } from './stored-map.ts'

const MOVED_KEY = 'monclave/moved'
const RECORD_TTL_MS = 30 * 86_400_000
const MONMAPS_MAX = 16
const LISTED_OSDS_MAX = 50

const MoveRecord = t.type({
  /** When the record expires, in ISO 8601. */
  until: t.string,
  /** Epochs of the monmaps with the previous addresses. */
  monmaps: t.readonlyArray(t.number),
  /** The OSDs that were up when all quorum members changed their addresses at once, and have not sent a beacon since. */
  osds: t.readonlyArray(t.number),
})
type MoveRecord = t.TypeOf<typeof MoveRecord>

/** Reads the record of the last moves; undefined if it is missing, expired or malformed. */
const readMoveRecord = (store: StoreView, now: number): MoveRecord | undefined => {
  const bytes = store.get(KV_PREFIX, MOVED_KEY)
  if (bytes === undefined) return undefined
  const moveRecord = decodeJson(MoveRecord, bytes)
  return moveRecord !== undefined && now < Date.parse(moveRecord.until) ? moveRecord : undefined
}

const previousMonmaps = (store: StoreView, now: number): readonly MonMap[] =>
  (readMoveRecord(store, now)?.monmaps ?? [])
    .slice(-MONMAPS_MAX)
    .flatMap((epoch) => storedMonmap(store, epoch) ?? [])

/** The addresses that monitors had before they moved, and that no monitor has now. */
export const previousAddrs = (store: StoreView, monmap: MonMap, now: number): EntityAddrvec =>
  previousMonmaps(store, now)
    .flatMap(({ mons }) => [...mons.values()].flatMap(({ publicAddrs }) => publicAddrs))
    .filter((addr) => monOfAddr(monmap, addr) === undefined)

/**
 * Returns the previous addresses of other monitors that had the same IP address as monitor `name`. That monitor must not bind these
 * addresses, or the other monitors could not return to their ports. A client that knows such an address also knows the previous address of
 * `name`.
 */
export const colocatedPreviousAddrs = (store: StoreView, name: string, now: number): EntityAddrvec =>
  previousMonmaps(store, now).flatMap(({ mons }) => {
    const ownIps = mons.get(name)?.publicAddrs.map(ipOf) ?? []
    return [...mons]
      .flatMap(([other, { publicAddrs }]) => (other === name ? [] : publicAddrs))
      .filter((addr) => ownIps.includes(ipOf(addr)))
  })

const withMoveRecord = (pendings: ServicePendings, moveRecord: MoveRecord): Pick<ServicePendings, 'kv'> => ({
  kv: withChanges(pendings.kv, [[MOVED_KEY, Buffer.from(JSON.stringify(moveRecord))]]),
})

/** Commits new addresses, and removes reconnected OSDs from the record. Runs on the leader, at each tick and when it learns of a move. */
export const proposeAddrChanges = (context: Context, pendings: ServicePendings): UpdateResult | undefined => {
  if (context.addrChanges.size > 0 && !pendings.monmap.isChanged) return commitMoves(context, pendings)
  const moveRecord = readMoveRecord(context.store, earliestNow(context))
  if (moveRecord === undefined || pendings.kv.changes.has(MOVED_KEY)) return undefined
  const osds = osdsNotReconnected(context, pendings, moveRecord.osds)
  return osds.length === moveRecord.osds.length
    ? undefined
    : {
        _tag: 'Prepared',
        pendings: withMoveRecord(pendings, { ...moveRecord, osds }),
        effects: [],
        afterCommit: [],
      }
}

// Returns the OSDs that have sent no beacon yet; an OSD sends one in each new session. Source: ceph src/osd/OSD.cc OSD::ms_handle_connect.
const osdsNotReconnected = (
  { services }: Context,
  { osdmap }: ServicePendings,
  osds: readonly number[],
): readonly number[] =>
  osds.filter((osd) => osdExists(services.osdmap.map, osd) && !osdmap.leaderState.osdEpochs.has(osd))

const commitMoves = (context: Context, pendings: ServicePendings): UpdateResult => {
  const { addrChanges, monmap, quorum, services, store } = context
  const previousRecord = readMoveRecord(store, earliestNow(context))
  const { map } = services.osdmap
  // As long as one member of the quorum keeps its address, all daemons and clients can still reach the quorum.
  const hasUnmovedMember = quorum.ranks.some((rank) => !addrChanges.has(monmap.ranks[rank] ?? ''))
  const osds = hasUnmovedMember
    ? (previousRecord?.osds ?? [])
    : osdIds(map).filter((osd) => osdIsUp(map, osd))
  const monmaps = [...(previousRecord?.monmaps ?? []), monmap.epoch].slice(-MONMAPS_MAX)
  const moveRecord = { until: new Date(latestNow(context) + RECORD_TTL_MS).toISOString(), monmaps, osds }
  const pendingMonmap = withMonmap(pendings.monmap, (next) => moveMons(next, addrChanges))
  return {
    _tag: 'Prepared',
    pendings: { monmap: pendingMonmap, ...withMoveRecord(pendings, moveRecord) },
    effects: [...addrChanges].map(([name, addrs]) =>
      clusterLog('info', `mon.${name} moves to ${printAddrvec(addrs)}`),
    ),
    afterCommit: [],
  }
}

/** MON_MOVED: OSDs that still look for the monitors at their previous addresses. */
export const movedHealth = (
  context: Context,
  pendings: ServicePendings,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const osds = osdsNotReconnected(
    context,
    pendings,
    readMoveRecord(context.store, earliestNow(context))?.osds ?? [],
  )
  if (osds.length === 0) return []
  const names = osds.slice(0, LISTED_OSDS_MAX).map((osd) => `osd.${osd}`)
  const more =
    osds.length > LISTED_OSDS_MAX
      ? ` and ${osds.length - LISTED_OSDS_MAX} more: ceph config-key get ${MOVED_KEY}`
      : ''
  const detail = [
    `restart ${names.join(' ')}${more}`,
    'managers, metadata servers and clients that were running during the move must also be restarted',
    "alternatively, add one of the old addresses to a monitor's host, so that they all reconnect without a restart",
  ]
  const summary = `${osds.length} ${osds.length === 1 ? 'OSD has' : 'OSDs have'} not found the monitors at their new addresses`
  return [['MON_MOVED', { severity: HEALTH.WARN, summary, detail, count: BigInt(osds.length) }]]
}
