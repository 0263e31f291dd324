import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MonitorLimits } from '#monitor/core/limits.ts'

/** Options of a simulated quorum; its seed decides everything else. */
export interface SimulationOptions {
  /** One in so many steps is checked for purity. */
  readonly purityPeriod?: number
  readonly size: number
  /** How many of them are in the first monmap; all when left out. */
  readonly founders?: number
  readonly seed: number
  /** Fields of the monmap with which the cluster is created. */
  readonly monmap?: Partial<MonMap>
  /** What mkfs has left, in place of a store with only a monmap. */
  readonly firstStore?: StoreView
  readonly options?: Readonly<Record<string, string>>
  /** Those of production when left out. */
  readonly limits?: MonitorLimits
  /** The longest write of each monitor's disk; drawn from the seed when left out. */
  readonly writeMsMax?: readonly number[]
  /** How long work waits that a step has left to the scheduler. */
  readonly deferMs?: number
  /** Fraction of the store reads that have to wait for the disk. */
  readonly missChance?: number
  /** Monitors whose addresses are in everyone's `mon_host`; none when left out. */
  readonly hosts?: readonly number[]
  /** A monitor's name → its --set-crush-location. */
  readonly locations?: ReadonlyMap<string, ReadonlyMap<string, string>>
  /** Whether a monitor whose monmap has it elsewhere believes that its machine has moved. */
  readonly haveMoved?: boolean
  /** Whether a monitor starts at the addresses that its monmap has for it; otherwise always at its first ones. */
  readonly followsMonmap?: boolean
}
