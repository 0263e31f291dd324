/** The faults of the worlds in world.ts, by subject. One that is listed twice is twice as likely. */
import type { FaultName } from './fault.ts'

export const OUTAGES: readonly FaultName[] = [
  'crash',
  'startAll',
  'startAll',
  'powerFailure',
  'stop',
  'shutdown',
  'none',
]
export const CUTS: readonly FaultName[] = [
  'partition',
  'heal',
  'heal',
  'cutPair',
  'cutWire',
  'shutOut',
  'shutOut',
]
export const OF_LEASES: readonly FaultName[] = [
  'suspend',
  'setClock',
  'restartOthers',
  'leaseLength',
  'leaseLength',
  'resetSockets',
  'startAll',
  'heal',
]
export const OF_MONMAPS: readonly FaultName[] = [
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

export const OF_SIZES: readonly FaultName[] = [
  'largeWrites',
  'tooLarge',
  'burst',
  'missLargeWrites',
  'stoppedReaders',
  'longOutage',
  'manyElections',
  'fallBehind',
  'overload',
]

export const OF_ANY: readonly FaultName[] = [
  ...OUTAGES,
  ...CUTS,
  ...OF_LEASES,
  'oneAfterAnother',
  'fallBehind',
  'isolate',
  'isolate',
  'slowDisk',
  'slowSyncs',
  'far',
  'overload',
  'largeWrites',
  'burst',
]

export const OF_FORGETTING: readonly FaultName[] = [
  'forget',
  'forgetBesideLagging',
  'reuseName',
  'chainSyncs',
  'grow',
]
