/**
 * An OSD's protocol with the monitors, as a pure function. The OSD sends a boot message once for each change of its state and each new
 * session with a monitor, never on a timer.
 *
 * The OSD's PGs do not peer (../pg-table.ts has their states). The OSD creates the PGs that the monitor requests, and reports them as clean
 * in its beacons. With `hasPgs` it requests an up_thru when it has come up, as PG primaries do for every interval.
 * Source: ceph src/osd/OSD.cc.
 */
import { expectDefined, unreachable } from '#base/assert.ts'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import type { PgId } from '#ceph/codec/type/pg.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { OSD_STATE, OSDMAP_FLAG, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { type OsdMap, osdExists, osdIsDestroyed, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { addrsOf, bootMessage } from './osd-boot.ts'
import type { ReceivedMaps, OsdDisk, OsdEffect, OsdEvent, OsdSettings, OsdState } from './osd-state.ts'

/** An OSD boots only if it lags by fewer than this many epochs. Source: ceph osd_map_message_max. */
const BOOT_LAG_MAX = 40
/** Source: ceph osd_mon_report_interval. */
const REPORT_MS = 5000
/** Source: ceph osd_mon_heartbeat_interval. */
const MAP_REQUEST_MS = 30_000
/** Source: ceph osd_max_markdown_count, osd_max_markdown_period. */
const MARKDOWNS_MAX = 5
const MARKDOWN_PERIOD_MS = 600_000
/** Source: ceph osd_map_cache_size. */
const MAPS_KEPT = 50

/** Returns the state of an OSD whose process has just started. `map` is the newest osdmap on its disk. */
export const startOsd = (settings: OsdSettings, disk: OsdDisk, map: OsdMap | undefined): OsdState => ({
  settings,
  disk,
  phase: 'initializing',
  map,
  objecterEpoch: map?.epoch ?? 0,
  bootEpoch: 0,
  upEpoch: 0,
  bindEpoch: 0,
  rebinds: 0,
  upThruWanted: 0,
  failureQueue: new Map(),
  failurePending: new Map(),
  beaconMs: 0,
  reportMs: 0,
  mapRequestMs: 0,
  markdownsMs: [],
  hasManager: false,
})

type EffectList = OsdEffect[]

export const stepOsd = (state: OsdState, event: OsdEvent): readonly [OsdState, readonly OsdEffect[]] => {
  const out: EffectList = []
  return [state.phase === 'stopped' ? state : handle(state, event, out), out]
}

const handle = (state: OsdState, event: OsdEvent, out: EffectList): OsdState => {
  switch (event._tag) {
    case 'SessionOpened':
      return handleSessionOpened(state, event.nowMs, out)
    case 'Initialized':
      return startBoot(state, out)
    case 'MonEpochs':
      return state.phase === 'preboot' ? preboot(state, event, out) : state
    case 'MapsReceived':
      return handleMaps(state, event, event.nowMs, out)
    case 'PurgedSnaps': {
      if (state.phase !== 'preboot' || event.last < state.disk.purgedSnapsLast) return state
      const next = { ...state, disk: { ...state.disk, purgedSnapsLast: event.last } }
      return event.last < next.disk.newestMap ? requestPurgedSnaps(next, out) : startBoot(next, out)
    }
    case 'PgsToCreate':
      return createPgs(state, event.pgs, out)
    case 'PrimaryOf':
      return { ...state, disk: { ...state.disk, pgs: event.pgs } }
    case 'Manager':
      return { ...state, hasManager: event.isActive }
    case 'PeerSilent':
      return { ...state, failureQueue: new Map([...state.failureQueue, [event.osd, event.sinceMs]]) }
    case 'PeerHeard':
      return handlePeerHeard(state, event.osd, out)
    case 'ToldDead':
      subscribe(out, epochOf(state) + 1)
      return state
    case 'Tick':
      return tick(state, event.nowMs, out)
    default:
      return unreachable(event)
  }
}

const send = (out: EffectList, message: Extract<OsdEffect, { _tag: 'Send' }>['message']): void => {
  out.push({ _tag: 'Send', message })
}

// Returns the OSD's epoch. It is read from the disk state, because the shared map may have a later epoch.
const epochOf = ({ map, disk }: OsdState): number => (map === undefined ? 0 : disk.newestMap)
const subscribe = (out: EffectList, epoch: number, force = false): void => {
  out.push({ _tag: 'SubscribeOsdMap', epoch, force })
}

// Source: ceph OSD::ms_handle_connect.
const handleSessionOpened = (state: OsdState, nowMs: number, out: EffectList): OsdState => {
  if (state.phase === 'preboot') return startBoot(state, out)
  if (state.phase === 'booting') return sendBoot(state, out)
  sendAlive(state, out)
  sendCreated(
    state.disk.pgs.filter((pg) => isCreating(state.map, pg)),
    out,
  )
  const queue = new Map([...state.failureQueue, ...state.failurePending])
  const next = sendFailures({ ...state, failureQueue: queue, failurePending: new Map() }, nowMs, out)
  return next.phase === 'active' ? sendBeacon(next, nowMs, out) : next
}

// Source: ceph OSD::start_boot.
const startBoot = (state: OsdState, out: EffectList): OsdState => {
  out.push({ _tag: 'AskEpochs' })
  return { ...state, phase: 'preboot' }
}

export const isNoUp = (map: OsdMap, osd: number): boolean =>
  (map.flags & OSDMAP_FLAG.NOUP) !== 0 || ((map.osds[osd]?.state ?? 0) & OSD_STATE.NOUP) !== 0

// Source: ceph OSD::_preboot.
const preboot = (
  state: OsdState,
  { oldest, newest }: { readonly oldest: number; readonly newest: number },
  out: EffectList,
): OsdState => {
  const { map, settings, disk } = state
  const epoch = epochOf(state)
  const mayBoot = map !== undefined && !osdIsDestroyed(map, settings.id) && !isNoUp(map, settings.id)
  if (mayBoot && disk.purgedSnapsLast < disk.newestMap) requestPurgedSnaps(state, out)
  else if (mayBoot && epoch >= oldest - 1 && epoch + BOOT_LAG_MAX > newest) return sendBoot(state, out)
  if (epoch + 1 >= oldest) subscribe(out, epoch + 1)
  else subscribe(out, oldest - 1, true)
  return state
}

const requestPurgedSnaps = (state: OsdState, out: EffectList): OsdState => {
  const { purgedSnapsLast, newestMap } = state.disk
  const range = { start: purgedSnapsLast + 1, last: newestMap + 1 }
  send(out, { _tag: 'MMonGetPurgedSnaps', version: 0n, ...range })
  return state
}

const sendBoot = (state: OsdState, out: EffectList): OsdState => {
  send(out, bootMessage(state))
  return { ...state, phase: 'booting' }
}

// Source: ceph OSD::handle_osd_map, up to the write to disk.
const handleMaps = (state: OsdState, maps: ReceivedMaps, nowMs: number, out: EffectList): OsdState => {
  const { disk } = state
  if (state.phase === 'initializing') return state
  const withObjecter = state.phase === 'preboot' ? state : advanceObjecter(state, maps, out)
  if (maps.last <= disk.newestMap) return withObjecter
  const isGap = maps.first > disk.newestMap + 1
  if (isGap && maps.oldest <= disk.newestMap + 1) {
    subscribe(out, disk.newestMap + 1)
    return withObjecter
  }
  if (isGap && maps.oldest < maps.first) {
    subscribe(out, maps.oldest - 1, true)
    return withObjecter
  }
  const hasPurgedSnaps = disk.purgedSnapsLast === Math.max(disk.newestMap + 1, maps.first) - 1
  const isMounted = state.bootEpoch > 0 && state.bootEpoch >= disk.mounted
  const nextDisk: OsdDisk = {
    ...disk,
    oldestMap:
      disk.oldestMap === 0 || isGap
        ? maps.first
        : Math.max(disk.oldestMap, Math.min(maps.oldest, maps.last - MAPS_KEPT)),
    newestMap: maps.last,
    purgedSnapsLast: hasPurgedSnaps ? maps.last : disk.purgedSnapsLast,
    ...(isMounted ? { mounted: state.bootEpoch, cleanThru: maps.last } : {}),
  }
  return handleCommittedMaps({ ...withObjecter, disk: nextDisk }, maps, nowMs, out)
}

/** Advances the epoch of the OSD's Objecter, which needs a full map first. Source: ceph src/osdc/Objecter.cc Objecter::handle_osd_map. */
const advanceObjecter = (
  state: OsdState,
  { first, last, isFull }: ReceivedMaps,
  out: EffectList,
): OsdState => {
  const { objecterEpoch } = state
  if (last <= objecterEpoch) return state
  if (isFull || (objecterEpoch > 0 && first <= objecterEpoch + 1)) return { ...state, objecterEpoch: last }
  out.push({ _tag: 'WantOsdMap', epoch: objecterEpoch === 0 ? 0 : objecterEpoch + 1 })
  return state
}

// Source: ceph OSD::_committed_osd_maps.
const handleCommittedMaps = (
  before: OsdState,
  maps: ReceivedMaps,
  nowMs: number,
  out: EffectList,
): OsdState => {
  const map = expectDefined(maps.map, `osdmap ${maps.last}`)
  const { id } = before.settings
  const noUpChanged = before.map !== undefined && isNoUp(before.map, id) !== isNoUp(map, id)
  const isUpHere = isUpAtOwnAddress(before, map, maps.last)
  let state: OsdState = { ...before, map }
  if (isUpHere && state.upEpoch === 0)
    state = { ...state, upEpoch: map.epoch, bootEpoch: state.bootEpoch === 0 ? map.epoch : state.bootEpoch }
  state = dropReportsOfDownOsds(state, map)
  let mustRestartBoot = noUpChanged && state.phase === 'booting'
  if (state.phase === 'booting' && isUpHere && state.bindEpoch < (map.osds[id]?.info.upFrom ?? 0)) {
    state = cancelFailures({ ...state, phase: 'active' }, out)
    if (state.settings.hasPgs) state = wantUpThru(state, map.epoch, out)
    mustRestartBoot = false
  } else if (state.phase === 'active' && !osdExists(map, id)) return { ...state, phase: 'stopped' }
  else if (state.phase === 'active' && !isUpHere) {
    state = handleMarkedDown(state, map, nowMs, out)
    if (state.phase === 'stopped') return state
  }
  if (maps.newest > maps.last) subscribe(out, maps.last + 1)
  else if (state.phase === 'preboot')
    return maps.fromMonitor ? preboot(state, maps, out) : startBoot(state, out)
  else if (mustRestartBoot) return startBoot(state, out)
  return state
}

/** Whether the OSD is up at this process's address in `epoch`; the shared map may be of a later epoch. */
const isUpAtOwnAddress = (state: OsdState, map: OsdMap, epoch: number): boolean => {
  const { id } = state.settings
  const osd = map.osds[id]
  if (osd === undefined) return false
  const isUp = osdIsUp(map, id) || (osd.info.upFrom <= epoch && epoch < osd.info.downAt)
  return isUp && sameAddrvec(unpackAddrs(osd.clientAddrs), addrsOf(state).client)
}

/** Drops the failure reports about OSDs that are now down. Source: ceph OSD::note_down_osd. */
const dropReportsOfDownOsds = (state: OsdState, map: OsdMap): OsdState => {
  const { failureQueue, failurePending } = state
  if (failureQueue.size === 0 && failurePending.size === 0) return state
  const keepUpOsds = (reports: ReadonlyMap<number, number>): ReadonlyMap<number, number> =>
    new Map([...reports].filter(([osd]) => osdIsUp(map, osd)))
  return { ...state, failureQueue: keepUpOsds(failureQueue), failurePending: keepUpOsds(failurePending) }
}

/**
 * Handles a map in which the running OSD is down. The OSD binds new ports, and boots again at the next tick (a real OSD waits until enough
 * of its peers reply). An OSD that is marked down too often stops.
 */
const handleMarkedDown = (state: OsdState, map: OsdMap, nowMs: number, out: EffectList): OsdState => {
  const { id, fsid } = state.settings
  const { epoch } = map
  const version = BigInt(epoch)
  if (!osdIsUp(map, id)) {
    const downAt = map.osds[id]?.info.downAt ?? 0
    const warning = `Monitor daemon marked osd.${id} down, but it is still running`
    out.push({ _tag: 'Log', prio: CLOG.warn, text: warning })
    out.push({ _tag: 'Log', prio: CLOG.debug, text: `map e${epoch} wrongly marked me down at e${downAt}` })
  }
  send(out, { _tag: 'MOSDMarkMeDead', version, fsid, targetOsd: id, epoch })
  const recentMarkdownsMs = [...state.markdownsMs.filter((ms) => nowMs - ms < MARKDOWN_PERIOD_MS), nowMs]
  const phase = recentMarkdownsMs.length > MARKDOWNS_MAX ? 'stopped' : 'waiting for healthy'
  subscribe(out, epochOf(state) + 1)
  return {
    ...state,
    phase,
    markdownsMs: recentMarkdownsMs,
    upEpoch: 0,
    bindEpoch: epoch,
    rebinds: state.rebinds + 1,
  }
}

const wantUpThru = (state: OsdState, epoch: number, out: EffectList): OsdState => {
  if (epoch <= state.upThruWanted) return state
  const next = { ...state, upThruWanted: epoch }
  sendAlive(next, out)
  return next
}

// Source: ceph OSD::send_alive.
const sendAlive = ({ map, settings, upThruWanted }: OsdState, out: EffectList): void => {
  if (map === undefined || !osdExists(map, settings.id)) return
  if (upThruWanted <= (map.osds[settings.id]?.info.upThru ?? 0)) return
  send(out, { _tag: 'MOSDAlive', version: BigInt(map.epoch), want: upThruWanted })
}

// Source: ceph OSD::handle_fast_pg_create; OSDService::send_pg_created.
const createPgs = (state: OsdState, pgs: readonly PgId[], out: EffectList): OsdState => {
  const { disk } = state
  const isNewPg = ({ pool, seed }: PgId): boolean =>
    !disk.pgs.some((pg) => pg.seed === seed && pg.pool === pool)
  sendCreated(pgs, out)
  return { ...state, disk: { ...disk, pgs: [...disk.pgs, ...pgs.filter(isNewPg)] } }
}

const sendCreated = (pgs: readonly PgId[], out: EffectList): void => {
  for (const pg of pgs) send(out, { _tag: 'MOSDPGCreated', version: 0n, pg })
}

/**
 * Whether the PG's pool is being created. A pool that the OSD's map lacks is newer than that map, and so counts as being created. Source:
 * ceph OSDService::prune_pg_created.
 */
const isCreating = (map: OsdMap | undefined, { pool }: PgId): boolean =>
  ((map?.pools.get(pool)?.flags ?? POOL_FLAG.CREATING) & POOL_FLAG.CREATING) !== 0n

// Source: ceph OSD::send_failures, send_still_alive.
const sendFailure = (state: OsdState, osd: number, failedMs: number | undefined, out: EffectList): void => {
  const target = state.map?.osds[osd]
  if (target === undefined) return
  const epoch = epochOf(state)
  send(out, {
    _tag: 'MOSDFailure',
    version: BigInt(epoch),
    fsid: state.settings.fsid,
    targetOsd: osd,
    targetAddrs: unpackAddrs(target.clientAddrs),
    epoch,
    flags: failedMs === undefined ? 0 : OSD_FAILURE.FAILED,
    failedForSeconds: Math.floor((failedMs ?? 0) / 1000),
  })
}

const sendFailures = (state: OsdState, nowMs: number, out: EffectList): OsdState => {
  if (state.failureQueue.size === 0) return state
  const pending = new Map(state.failurePending)
  for (const [osd, sinceMs] of state.failureQueue) {
    if (pending.has(osd)) continue
    sendFailure(state, osd, nowMs - sinceMs, out)
    pending.set(osd, sinceMs)
  }
  return { ...state, failureQueue: new Map(), failurePending: pending }
}

const handlePeerHeard = (state: OsdState, osd: number, out: EffectList): OsdState => {
  const withoutPeer = (reports: ReadonlyMap<number, number>): ReadonlyMap<number, number> =>
    new Map([...reports].filter(([other]) => other !== osd))
  if (state.failurePending.has(osd)) sendFailure(state, osd, undefined, out)
  return {
    ...state,
    failureQueue: withoutPeer(state.failureQueue),
    failurePending: withoutPeer(state.failurePending),
  }
}

const cancelFailures = (state: OsdState, out: EffectList): OsdState => {
  for (const osd of state.failurePending.keys()) sendFailure(state, osd, undefined, out)
  return { ...state, failurePending: new Map() }
}

/**
 * Sends a beacon. Without a manager, an OSD does not compute min_last_epoch_clean, and reports 0. Source: ceph OSD::send_beacon,
 * collect_pg_stats.
 */
const sendBeacon = (state: OsdState, nowMs: number, out: EffectList): OsdState => {
  const epoch = epochOf(state)
  send(out, {
    _tag: 'MOSDBeacon',
    version: BigInt(epoch),
    pgs: state.disk.pgs,
    minLastEpochClean: state.hasManager ? epoch : 0,
    lastPurgedSnapsScrub: utimeOfMs(state.disk.purgedSnapsScrubMs),
    reportIntervalSeconds: state.settings.beaconSeconds,
  })
  return { ...state, beaconMs: nowMs }
}

// Source: ceph OSD::tick, tick_without_osd_lock.
const tick = (before: OsdState, nowMs: number, out: EffectList): OsdState => {
  let state = before
  if (state.phase === 'waiting for healthy') state = startBoot(state, out)
  else if (state.phase === 'booting' && nowMs - state.mapRequestMs > MAP_REQUEST_MS) {
    subscribe(out, epochOf(state) + 1)
    state = { ...state, mapRequestMs: nowMs }
  }
  if (state.phase === 'active' && nowMs - state.reportMs > REPORT_MS)
    state = sendFailures({ ...state, reportMs: nowMs }, nowMs, out)
  if (state.phase === 'active' && Math.floor((nowMs - state.beaconMs) / 1000) > state.settings.beaconSeconds)
    state = sendBeacon(state, nowMs, out)
  return state.disk.purgedSnapsScrubMs === 0 ? scrubPurgedSnaps(state, nowMs, out) : state
}

/** Logs a scrub of purged snapshots. A real OSD scrubs once a day; a simulated OSD only once. Source: ceph OSD::scrub_purged_snaps. */
const scrubPurgedSnaps = (state: OsdState, nowMs: number, out: EffectList): OsdState => {
  for (const text of ['purged_snaps scrub starts', 'purged_snaps scrub ok'])
    out.push({ _tag: 'Log', prio: CLOG.debug, text })
  return { ...state, disk: { ...state.disk, purgedSnapsScrubMs: nowMs } }
}
