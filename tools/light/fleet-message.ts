/** The messages between a test and the processes that run its light daemons. */
import type { MOSDMap } from '#ceph/message/osd-map.ts'

export interface FleetPlan {
  readonly monitors: readonly string[]
  /** Ids of its OSDs, and how many OSDs there are in all. */
  readonly firstOsd: number
  readonly endOsd: number
  readonly osds: number
  readonly clients: number
  readonly hasManager: boolean
  readonly beaconSeconds: number
  readonly heartbeatSeconds: number
  readonly hasPgs: boolean
}

export type FleetOrder =
  /** Every OSD, every second, every third, …, or none for 0. The manager goes with every OSD. */
  | { readonly _tag: 'Start' | 'Kill'; readonly every: number; readonly clientsToo: boolean }
  /** Each OSD finds that this many others are silent. They reply again after `forMs`. */
  | { readonly _tag: 'LosePeers'; readonly peers: number; readonly forMs: number }
  /** Osdmaps that an OSD of another process has received: OSDs share them. */
  | { readonly _tag: 'Maps'; readonly message: MOSDMap }

export type FleetReport =
  { readonly _tag: 'Maps'; readonly message: MOSDMap } | ({ readonly _tag: 'Counts' } & FleetCounts)

export interface FleetCounts {
  /** OSDs that are up in their osdmap and know it. */
  readonly active: number
  /** OSDs that have stopped because they were marked down too often. */
  readonly stopped: number
  readonly served: number
  /** Managers that are available in their mgrmap. */
  readonly managers: number
  /** The newest osdmap. */
  readonly epoch: number
  /** How often an OSD has become active. */
  readonly boots: number
}
