/**
 * The worlds of random runs. A kind of world focuses on one subject, and its seed chooses the rest: a run with a few kinds of faults
 * goes deeper than one with all of them. In `all` and `live` the seed chooses from everything.
 */
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { LIMITS } from '#daemon/limits.ts'
import { STORE_LIMITS } from '#io/rocksdb/limit.ts'
import { ALL_TOPICS, type Fields, OPTIONS, usesOsdmap } from '../harness/contract/workload.ts'
import { Random } from '../harness/random.ts'
import type { Workload } from './contract-clients.ts'
import type { FaultName } from './fault.ts'
import { CUTS, OF_ANY, OF_FORGETTING, OF_LEASES, OF_MONMAPS, OF_SIZES, OUTAGES } from './fault-groups.ts'
import { LARGE_OPTIONS } from './large-writes.ts'
import { lasting, second } from './lasting-world.ts'
import { drawLimits, drawTimers } from './limits.ts'
import { stretchSetup } from './stretch-setup.ts'
import type { ClusterOptions } from './system/options.ts'

export interface World {
  readonly simulation: ClusterOptions
  /** Each round has one of them; one that is listed twice is twice as likely. */
  readonly faults: readonly FaultName[]
  /** Writes, and reads, in a round. */
  readonly requests: number
  readonly workload?: Workload
  /** Whether a manager checks the order of its messages; see manager.ts. */
  readonly hasManager?: boolean
  /** Whether subscribers compare their copies with a new subscription at the end; see subscribers.ts. */
  readonly hasSubscribers?: boolean
  /** Commands for the whole quorum, before the first fault. */
  readonly setup?: readonly Fields[]
  /** After the last round only a majority is healed, and it must serve. */
  readonly checksLiveness?: boolean
  /** The share of the usual number of rounds, in a world whose faults take long. */
  readonly roundsShare?: number
  readonly lateness?: { readonly chance: number; readonly msMax: number }
}

export const WORLD_KINDS = [
  'plain',
  'lease',
  'mixed',
  'copy',
  'monmap',
  'cold',
  'overlap',
  'move',
  'slow',
  'restart',
  'large',
  'disaster',
  'all',
  'live',
  'forget',
  'fork',
  'lasting',
  'procedures',
  'second',
  'disk',
  'budget',
] as const
export type WorldKind = (typeof WORLD_KINDS)[number]

/** The machines of a world whose monmap changes. Each has a second place, where `mon set-addrs` can move it. */
export const MACHINES = 7
export const secondPlace = (index: number): number => MACHINES + index

/** Units: seconds. */
const SHORT_SYNC_TIMEOUT = '2'

/** Keeps few versions, and copies stores in small chunks. */
const small = (keys: number): Readonly<Record<string, string>> => ({
  paxos_min: '5',
  paxos_trim_min: '3',
  paxos_max_join_drift: '4',
  mon_sync_max_payload_keys: String(keys),
})

/** Each clock is as fast or as slow as the option allows. */
const drifting = (random: Random, size: number): Pick<ClusterOptions, 'options' | 'clockRates'> => {
  const drift = random.pick([0.01, 0.1, 0.2])
  return {
    options: { monclave_clock_drift: String(drift) },
    clockRates: Array.from({ length: size }, () => 1 + random.pick([-drift, drift])),
  }
}

/** More machines than monitors, and two places for each. */
const movable = (random: Random, seed: number, founders: number): ClusterOptions => ({
  size: MACHINES,
  founders,
  seed,
  options: random.chance(0.5) ? small(7) : {},
  monmap: { strategy: random.pick([ELECTION_STRATEGY.classic, ELECTION_STRATEGY.connectivity]) },
  hosts: Array.from({ length: 2 * MACHINES }, (_, place) => place),
})

/** Options are the defaults, except that half of the seeds keep few versions, so that full copies occur. */
const everything = (random: Random, seed: number, size: number): World => {
  const shape = random.pick(['fixed', 'fixed', 'changing', 'relocating', 'stretched', 'mixed'] as const)
  const own: Partial<Record<typeof shape, readonly FaultName[]>> = {
    changing: OF_MONMAPS,
    relocating: ['relocate', 'relocate', 'rank'],
    stretched: ['rank'],
    mixed: ['otherRule', 'otherRule'],
  }
  // Ceph's rule needs clocks that agree. The oracle is mon.a alone, and cannot be stretched.
  const faults = OF_ANY.filter((name) => random.chance(0.5) && !(shape === 'mixed' && name === 'setClock'))
  const topics = ALL_TOPICS.filter(
    (topic) => !(shape === 'changing' && topic === 'monmap') && !(shape === 'stretched' && usesOsdmap(topic)),
  )
  const simulation = movable(random, seed, size)
  return {
    simulation: {
      ...simulation,
      options: { ...OPTIONS, ...(random.chance(0.5) && small(random.pick([50, 2000]))) },
      haveMoved: true,
      clockRates: Array.from({ length: MACHINES }, () => random.pick([0.99, 1.01])),
    },
    faults: [...faults, ...(own[shape] ?? []), 'startAll', 'heal'],
    requests: 1,
    lateness: { chance: random.pick([0, 0.005]), msMax: random.pick([300, 2000]) },
    workload: { topics: [1, 2, 3].map(() => random.pick(topics)), pauseMs: random.pick([50, 300, 1000]) },
    setup: shape === 'stretched' ? stretchSetup(size) : [],
  }
}

/** Distant monitors commit one batch in two seconds. It must hold the audit lines of the requests that the clients resend meanwhile. */
const FAR_BATCH_BYTES_MIN = 8 << 10

export const worldOf = (kind: WorldKind, seed: number): World => {
  const random = new Random(seed * 31 + WORLD_KINDS.indexOf(kind))
  if (kind === 'lasting') return lasting(random, seed)
  if (kind === 'second') return second(random, seed)
  const size = random.pick([3, 3, 5])
  const world =
    kind === 'all' || kind === 'live'
      ? { ...everything(random, seed, size), checksLiveness: kind === 'live' }
      : kind === 'disaster'
        ? disaster(random, seed)
        : kind === 'procedures'
          ? procedures(random, seed)
          : kind === 'forget' || kind === 'fork'
            ? faultyStores(kind, random, seed, size)
            : focused(kind, random, seed, size)
  // With small chunks, a monitor whose syncs take seconds copies more slowly than clients write.
  if (kind === 'restart' || kind === 'budget') return world
  const drawn = drawLimits(
    random,
    random.pick(SMALL_CHANCES[kind] ?? [0, 0.5, 0.9]),
    world.faults.includes('far') ? FAR_BATCH_BYTES_MIN : 0,
  )
  // With small groups a disk writes a few kB per second, so one chunk of a store sync would outlast a short timeout.
  const limits =
    world.simulation.options?.['mon_sync_timeout'] === SHORT_SYNC_TIMEOUT
      ? { ...drawn, store: { ...drawn.store, groupBytesMax: STORE_LIMITS.groupBytesMax } }
      : drawn
  const maps = random.pick(MAPS_PER_MESSAGE)
  // Faults follow each other within seconds, so the default would leave most of them to the longest timeout.
  const stalls = { monclave_probation_max: random.pick(['1', '3', '10']) }
  const timers = drawTimers(random, random.pick([0, 0.3, 0.7]))
  const { simulation } = world
  return {
    ...world,
    hasSubscribers: WITH_SUBSCRIBERS.includes(kind),
    simulation: {
      ...simulation,
      limits,
      options: { ...LARGE_OPTIONS, ...maps, ...stalls, ...timers, ...simulation.options },
    },
  }
}

/** These have one history of the store, so no copy goes back. */
const WITH_SUBSCRIBERS: readonly WorldKind[] = ['plain', 'copy', 'cold', 'monmap', 'large', 'all', 'live']

/** The limits of a subscription to the osdmap are options. */
const MAPS_PER_MESSAGE: readonly Readonly<Record<string, string>>[] = [
  {},
  { osd_map_message_max: '2' },
  { osd_map_message_max_bytes: '1' },
]

/** For each limit, the chance that it is small; a seed draws one of them. */
const SMALL_CHANCES: Partial<Record<WorldKind, readonly number[]>> = { large: [0.9, 1, 1], cold: [0.9, 1] }

const disaster = (random: Random, seed: number): World => {
  const isStretched = random.chance(0.4)
  const size = isStretched ? random.pick([3, 5]) : random.pick([1, 2, 3, 3, 4, 5])
  return {
    simulation: { size, seed, options: random.chance(0.5) ? small(50) : {} },
    faults: ['loseMajority', 'loseMajority', 'loseAll', 'crash', 'startAll', 'partition', 'heal'],
    requests: 2,
    roundsShare: 0.25,
    setup: isStretched ? stretchSetup(size) : [],
  }
}

const faultyStores = (kind: 'forget' | 'fork', random: Random, seed: number, size: number): World => ({
  simulation: {
    ...movable(random, seed, kind === 'fork' ? size : random.pick([1, 1, 2, 3, 4, 5])),
    // A log that is never trimmed takes a new monitor through all earlier monmaps.
    options: random.pick([small(20), { mon_sync_max_payload_keys: '3' }]),
  },
  faults:
    kind === 'fork'
      ? ['rollBack', 'clone', 'forget', 'crash', 'partition']
      : [...OUTAGES, ...CUTS, ...OF_FORGETTING, ...OF_FORGETTING, ...OF_FORGETTING],
  requests: 2,
  roundsShare: kind === 'fork' ? 0.25 : 0.6,
})

const procedures = (random: Random, seed: number): World => ({
  simulation: {
    ...movable(random, seed, random.pick([1, 1, 2, 3, 3, 5])),
    hosts: random.pick([[], Array.from({ length: 2 * MACHINES }, (_, place) => place)]),
  },
  faults: ['procedure', 'procedure', 'procedure', 'procedure', 'crash', 'powerFailure', 'partition', 'stop'],
  requests: 2,
  roundsShare: 0.4,
})

const focused = (
  kind: Exclude<
    WorldKind,
    'all' | 'live' | 'disaster' | 'forget' | 'fork' | 'lasting' | 'procedures' | 'second'
  >,
  random: Random,
  seed: number,
  size: number,
): World => {
  const faults = [...OUTAGES, ...CUTS]
  switch (kind) {
    case 'plain':
      return { simulation: { size, seed }, faults, requests: 3 }
    case 'lease':
      return {
        simulation: { size, seed, ...drifting(random, size) },
        faults: [...faults, ...OF_LEASES],
        requests: 3,
        lateness: { chance: random.pick([0.005, 0.02]), msMax: random.pick([300, 800, 2000]) },
      }
    case 'mixed':
      return {
        simulation: { size, seed },
        faults: [...faults, 'otherRule', 'otherRule', 'restartOthers'],
        requests: 2,
      }
    case 'copy':
      return {
        simulation: {
          size,
          seed,
          options: {
            ...small(random.pick([1, 2, 7])),
            mon_sync_timeout: random.pick([SHORT_SYNC_TIMEOUT, '60']),
          },
        },
        faults: [...faults, 'fallBehind', 'fallBehind', 'stallCopy', 'slowDisk', 'startAll'],
        requests: 4,
        lateness: { chance: random.pick([0, 0.01]), msMax: 3000 },
      }
    case 'monmap':
      return {
        simulation: movable(random, seed, random.pick([1, 3])),
        faults: [...faults, ...OF_MONMAPS],
        requests: 2,
      }
    case 'cold':
      return {
        simulation: { size: 3, seed, options: small(7), readMsMax: 30 },
        faults: [...faults, 'fallBehind'],
        requests: 3,
        hasManager: true,
      }
    case 'overlap':
      return {
        simulation: { size: 5, seed, ...drifting(random, 5), writeMsMax: [4, 4, 4, 4, 4] },
        faults: ['oneAfterAnother', 'restartUnderLongLease', 'leaseLength', 'resetSockets'],
        requests: 2,
      }
    case 'slow':
      return {
        simulation: { size, seed },
        faults: [
          ...faults,
          'far',
          'far',
          'slowSyncs',
          'slowSyncs',
          'slowSyncs',
          'resetSockets',
          'startAll',
          'heal',
        ],
        requests: 3,
      }
    case 'restart':
      return {
        simulation: { size, seed },
        faults: ['restartWithSlowDisk', 'restartWithSlowDisk', 'crash', 'slowSyncs'],
        requests: 2,
        roundsShare: 0.12,
      }
    case 'large':
      return {
        simulation: { size, seed, options: random.chance(0.3) ? small(2000) : {} },
        faults: [...faults, ...OF_SIZES, ...OF_SIZES],
        hasManager: true,
        requests: 1,
        roundsShare: 0.6,
      }
    case 'disk':
      return {
        simulation: { size, seed },
        faults: ['fullDisk', 'fullDisk', 'failingSyncs', 'failingSyncs', 'crash', 'powerFailure'],
        requests: 2,
      }
    case 'budget':
      return {
        simulation: {
          ...{ size, seed, options: OPTIONS },
          limits: { ...LIMITS, monitor: { ...LIMITS.monitor, savedEpochsMax: random.pick([1, 2, 10]) } },
        },
        faults,
        requests: 1,
        workload: { topics: ['fs', random.pick(ALL_TOPICS.filter(usesOsdmap))], pauseMs: 1000 },
      }
    case 'move':
      return {
        simulation: movable(random, seed, 3),
        faults: [...OUTAGES, 'moveWhileDown', 'move'],
        requests: 2,
      }
  }
}
