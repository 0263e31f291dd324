/**
 * The actions of spec/MonBeacon.tla, taken by the services' beacon handlers and ticks, and by the hand-over of timers. This file supplies
 * the clock, the commits and the elections, and says which of those Ceph's monitors would hold too.
 */
import { expectDefined } from '#base/assert.ts'
import { optionsOfRelease } from '#ceph/config/release-defaults.ts'
import {
  NO_TIMERS,
  type StoredTimers,
  timersToSave,
  withTimersResumed,
} from '#monitor/commit/leader/timers.ts'
import type { TermTimers } from '#monitor/commit/state.ts'
import { type Context, SERVICE_ORDER, type ServicePendings } from '#service/contract.ts'
import { isHeard, silentMsOf, unheardMsOf } from '#service/message/beacon-timeout.ts'
import { isMonMissing } from '#service/message/grace.ts'
import { SILENT, UNHEARD } from '#service/message/timers.ts'
import { INITIAL_SERVICES, SERVICES } from '#service/registry.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import type { Code } from '../first-difference.ts'
import { variablesText } from '../plain.ts'
import { type Daemon, DAEMONS, mdsBeacon, OTHER_MDS_GID } from './daemon.ts'

/** The constants of the specification. */
export interface BeaconModel {
  readonly kind: keyof typeof DAEMONS
  readonly downGrace: number
}

const UNIT_MS = 7500
const GRACE = 2
const CEPH_ELECTION = 2
/** An older term would commit its timers less often than in each unit. */
const TERM_MS_MAX = 15 * UNIT_MS

const optionsOf = ({ downGrace }: BeaconModel) =>
  testOptions({
    mds_beacon_mon_down_grace: String((downGrace * UNIT_MS) / 1000),
    mon_mgr_beacon_grace: '15',
    mon_client_ping_timeout: '10',
    mon_nvmeofgw_beacon_grace: '15',
    mon_osd_report_timeout: '15',
    mon_osd_min_up_ratio: '0',
    mon_tick_interval: '8',
  })

interface World {
  readonly model: BeaconModel
  readonly context: Context
  readonly pendings: ServicePendings
  readonly termTimers: TermTimers
  readonly stored: StoredTimers
  readonly proposed: StoredTimers
  readonly absence: number
  /** When Ceph's monitors have last elected a quorum of all; undefined if they have since elected another. */
  readonly cephElectedMs: number | undefined
  readonly last: 'beacon' | 'nothing' | 'election'
  readonly isRemoved: boolean
}

const daemonOf = ({ model }: World): Daemon => DAEMONS[model.kind]

const later = (context: Context, ms: number): Context => ({ ...context, steadyMs: context.steadyMs + ms })

const save = (world: World): World => {
  const { context } = world
  const activeMs = Math.max(world.termTimers.activeMs, context.steadyMs - TERM_MS_MAX)
  const next = timersToSave(context, world.pendings, { ...world.termTimers, activeMs })
  return next === undefined ? world : { ...world, termTimers: next.termTimers, proposed: next.stored }
}

const commit = (world: World): World => ({ ...world, stored: world.proposed })

const receive = (world: World, beacon: Daemon['beacon']): World => {
  const next = { ...world, pendings: beacon(world.context, world.pendings) }
  return world.termTimers.awaitsBeacon ? save(next) : next
}

/** Most daemons time out just after their deadline. The other MDS stays in the map, as if it booted again at once. */
const tick = (world: World): World => {
  const { service, isRemoved } = daemonOf(world)
  const context = later(world.context, 1)
  const after = { ...world.pendings, ...SERVICES[service].tick?.(context, world.pendings)?.pendings }
  return isRemoved(context, after)
    ? { ...world, isRemoved: true }
    : { ...world, pendings: { ...after, mdsmap: { ...after.mdsmap, map: world.pendings.mdsmap.map } } }
}

const pass = (world: World, from?: 'daemon' | 'other'): World => {
  const absence = isMonMissing(world.context) ? Math.min(world.absence + 1, CEPH_ELECTION) : 0
  const passed: World = {
    ...commit(world),
    context: later(world.context, UNIT_MS),
    absence,
    cephElectedMs: absence === CEPH_ELECTION ? undefined : world.cephElectedMs,
    last: from === undefined ? 'nothing' : 'beacon',
  }
  const heard =
    from === 'daemon'
      ? commit(receive(passed, daemonOf(world).beacon))
      : from === 'other'
        ? receive(passed, mdsBeacon(OTHER_MDS_GID))
        : passed
  return save(tick(heard))
}

/** The cast is safe, because SERVICE_ORDER has every service. */
const createPendings = (context: Context): ServicePendings =>
  Object.fromEntries(
    SERVICE_ORDER.map((name) => [name, SERVICES[name].createPending(context)]),
  ) as unknown as ServicePendings

type BetweenTerms = Pick<World, 'model' | 'context' | 'stored' | 'cephElectedMs'>

/** An election that Ceph's monitors hold too follows a long time without a quorum. */
const elect = ({ model, stored, ...before }: BetweenTerms, isWhole: boolean, isBrief: boolean): World => {
  const { steadyMs, quorum } = later(before.context, isBrief ? 0 : 100 * UNIT_MS)
  const context = {
    ...before.context,
    steadyMs,
    quorum: { ...quorum, ranks: isWhole ? [0, 1, 2] : [0, 1], sinceMs: steadyMs },
    cephElectedMs: isWhole && isBrief ? before.cephElectedMs : undefined,
  }
  return tick({
    ...{ model, context, stored, proposed: stored, last: 'election', isRemoved: false },
    ...withTimersResumed(context, createPendings(context), stored, false),
    absence: isWhole || isBrief ? 0 : CEPH_ELECTION,
    cephElectedMs: isBrief ? before.cephElectedMs : isWhole ? steadyMs : undefined,
  })
}

const longOf = ({ kind, downGrace }: BeaconModel): number =>
  kind === 'mds' ? downGrace : kind === 'osd' ? 2 * GRACE : GRACE

const initialWorld = (model: BeaconModel): World => {
  const cluster = DAEMONS[model.kind].createCluster()
  const context = {
    ...cluster,
    options: optionsOfRelease(optionsOf(model), cluster.release),
    services: { ...INITIAL_SERVICES, ...cluster.services },
    monmap: { ...cluster.monmap, ranks: ['a', 'b', 'c'] },
  }
  let world = elect({ model, context, stored: NO_TIMERS, cephElectedMs: undefined }, true, false)
  for (let unit = 0; unit < longOf(model); unit++) world = commit(pass(world, 'daemon'))
  return world
}

const unitsOf = (ms: number, max: number): number => Math.min(Math.floor(ms / UNIT_MS), max)

const longestOf = (model: BeaconModel): number => longOf(model) + (model.kind === 'osd' ? 0 : CEPH_ELECTION)

const timersOf = ({ model }: World, { ages }: StoredTimers) => {
  const ageMs = (kind: string): number =>
    ages.find(([, names]) =>
      names.some((name) => name.startsWith(kind) && !name.endsWith(`mdsmap ${OTHER_MDS_GID}`)),
    )?.[0] ?? 0
  return { silent: unitsOf(ageMs(SILENT), GRACE), unheard: unitsOf(ageMs(UNHEARD), longestOf(model)) }
}

const textOf = (world: World): string => {
  const { model, context, pendings, absence, last, isRemoved } = world
  const watch = expectDefined(daemonOf(world).watchOf(context, pendings), 'the watched daemon')
  const grace = daemonOf(world).graceOf(context, pendings)
  const isWhole = !isMonMissing(context)
  const since = (ms: number, max: number): number => unitsOf(context.steadyMs - ms, max)
  const electedMs =
    model.kind === 'osd' && absence < CEPH_ELECTION ? context.quorum.sinceMs : world.cephElectedMs
  return variablesText({
    ...{ isWhole, absence, last, isRemoved },
    term: isWhole ? 0 : since(context.quorum.sinceMs, longestOf(model)),
    cephTerm: since(electedMs ?? context.steadyMs, longOf(model)),
    isHeard: isHeard(grace, watch),
    age: since(watch.atMs, grace.graceMs / UNIT_MS),
    silent: unitsOf(silentMsOf(context, watch), GRACE),
    unheard: unitsOf(unheardMsOf(context, grace, watch), longestOf(model)),
    stored: timersOf(world, world.stored),
  })
}

function* successorsOf(world: World): Generator<readonly [string, World]> {
  if (world.isRemoved) return
  yield ['Beacon', pass(world, 'daemon')]
  if (world.model.kind === 'mds') yield ['OtherBeacon', pass(world, 'other')]
  yield ['NoBeacon', pass(world)]
  if (textOf(commit(world)) !== textOf(world)) yield ['Commit', commit(world)]
  yield ['ElectAll', elect(world, true, false)]
  yield ['ElectSome', elect(world, false, false)]
  if (!isMonMissing(world.context)) yield ['Exclude', elect(world, false, true)]
  else if (world.absence < CEPH_ELECTION) yield ['Readmit', elect(world, true, true)]
}

export const beaconCode = (model: BeaconModel): Code<World> => ({
  initial: initialWorld(model),
  textOf,
  successors: (world) => [...successorsOf(world)].map(([action, next]) => [{ action }, next]),
})
