/**
 * The worlds of random runs. A kind of world leans on one subject, and its seed draws the rest: a run with a few kinds of faults
 * goes deeper than one with all of them.
 */
import { ELECTION_STRATEGY } from '../../src/map/mon-map/mon-map.ts'
import type { SimulationOptions } from '../monitor/simulation-options.ts'
import { Random } from '../paxos/random.ts'
import type { FaultName } from './fault.ts'

export interface World {
  readonly simulation: SimulationOptions
  /** Each round has one of them; one that is listed twice is twice as likely. */
  readonly faults: readonly FaultName[]
  /** Writes, and reads, in a round. */
  readonly requests: number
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
] as const
export type WorldKind = (typeof WORLD_KINDS)[number]

/** The machines of a world whose monmap changes. Each has a second place, where `mon set-addrs` can move it. */
export const MACHINES = 7
export const secondPlace = (index: number): number => MACHINES + index

const OUTAGES: readonly FaultName[] = ['crash', 'startAll', 'startAll', 'powerFailure', 'stop', 'none']
const CUTS: readonly FaultName[] = ['partition', 'heal', 'heal', 'cutPair', 'cutWire', 'shutOut', 'shutOut']
const OF_LEASES: readonly FaultName[] = [
  'suspend',
  'setClock',
  'restartOthers',
  'leaseLength',
  'leaseLength',
  'repeat',
  'startAll',
  'heal',
]
const OF_MONMAPS: readonly FaultName[] = [
  'add',
  'add',
  'add',
  'join',
  'remove',
  'remove',
  'move',
  'rank',
  'startAll',
  'startAll',
  'heal',
]

/** Keeps few versions, and copies stores in small chunks. */
const small = (keys: number): Readonly<Record<string, string>> => ({
  paxos_min: '5',
  paxos_trim_min: '3',
  paxos_max_join_drift: '4',
  mon_sync_max_payload_keys: String(keys),
})

/** Each clock is as fast or as slow as the option allows. */
const drifting = (random: Random, size: number): Pick<SimulationOptions, 'options' | 'clockRates'> => {
  const drift = random.pick([0.01, 0.1, 0.2])
  return {
    options: { monclave_clock_drift: String(drift) },
    clockRates: Array.from({ length: size }, () => 1 + random.pick([-drift, drift])),
  }
}

/** More machines than monitors, and two places for each. */
const movable = (random: Random, seed: number, founders: number): SimulationOptions => ({
  size: MACHINES,
  founders,
  seed,
  options: random.chance(0.5) ? small(7) : {},
  monmap: { strategy: random.pick([ELECTION_STRATEGY.classic, ELECTION_STRATEGY.connectivity]) },
  hosts: Array.from({ length: 2 * MACHINES }, (_, place) => place),
  followsMonmap: true,
})

export const worldOf = (kind: WorldKind, seed: number): World => {
  const random = new Random(seed * 31 + WORLD_KINDS.indexOf(kind))
  const size = random.pick([3, 3, 5])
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
          options: { ...small(random.pick([1, 2, 7])), mon_sync_timeout: random.pick(['2', '60']) },
        },
        faults: [...faults, 'fallBehind', 'fallBehind', 'fallBehind', 'slowDisk', 'startAll'],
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
        simulation: { size: 3, seed, options: small(7), missChance: 0.1 },
        faults: [...faults, 'fallBehind'],
        requests: 3,
      }
    case 'overlap':
      return {
        simulation: { size: 5, seed, ...drifting(random, 5), writeMsMax: [4, 4, 4, 4, 4] },
        faults: ['oneAfterAnother', 'restartUnderLongLease', 'leaseLength', 'repeat'],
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
          'repeat',
          'startAll',
          'heal',
        ],
        requests: 3,
      }
    case 'move':
      return {
        simulation: movable(random, seed, 3),
        faults: [...OUTAGES, 'moveWhileDown', 'move'],
        requests: 2,
      }
  }
}
