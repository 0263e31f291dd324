/** The request and reply types of a running simulation's commands. */

export type SimulationRequest =
  | { readonly prefix: 'status' }
  /** Each name is an OSD or a CRUSH bucket. */
  | { readonly prefix: 'stop' | 'start'; readonly names: readonly string[] }
  | { readonly prefix: 'fill'; readonly pool: string; readonly size: string }
  | { readonly prefix: 'rate'; readonly size: string }

export interface SimulationStatus {
  /** `osds`: all simulated OSDs. `running`: those that were not stopped or removed. `up`: the running OSDs that are up. */
  readonly osds: number
  readonly running: number
  readonly up: number
  readonly pgs: number
  /** PGs with a primary. While the OSDs boot for the first time: all PGs, and at least 1. */
  readonly servedPgs: number
  /** PGs that are backfilling or waiting for backfill. */
  readonly movingPgs: number
  /** The newest osdmap epoch that the PGs have seen, if all of them are clean; otherwise 0. */
  readonly cleanEpoch: number
  /** The backfill rate of each receiving OSD. */
  readonly bytesPerSecond: number
}
