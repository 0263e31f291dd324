import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { Limits } from '#daemon/limits.ts'
import type { step } from '#monitor/step.ts'

/** Options of a simulated cluster; its seed decides everything else. */
export interface ClusterOptions {
  /** The number of machines. */
  readonly size: number
  /** How many of them are in the first monmap; all when left out. */
  readonly founders?: number
  readonly seed: number
  /** Fields of the monmap with which the cluster is created. */
  readonly monmap?: Partial<MonMap>
  /** What `ceph-mon --mkfs` has left, in place of a store that the simulator makes. */
  readonly firstStore?: StoreView
  readonly options?: Readonly<Record<string, string>>
  /** The core of all monitors, in place of the production one. */
  readonly step?: typeof step
  /** Those of production when left out. */
  readonly limits?: Limits
  /** The longest write of each monitor's disk; drawn from the seed when left out. */
  readonly writeMsMax?: readonly number[]
  /** The longest read of all disks; drawn from the seed when left out. */
  readonly readMsMax?: number
  /** The window of all TCP connections between monitors; drawn from the seed when left out. */
  readonly windowBytes?: number
  /** How fast each monitor's clocks run: 1.1 is a tenth too fast. */
  readonly clockRates?: readonly number[]
  /** Monitors whose addresses are in everyone's `mon_host`; none when left out. */
  readonly hosts?: readonly number[]
  /** Whether a monitor whose monmap has it elsewhere concludes that its machine has moved. */
  readonly haveMoved?: boolean
}
