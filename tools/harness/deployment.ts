/** What the procedures of procedures.ts need from a cluster. */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'

export type Names = readonly string[]

/** What a running monitor reports. */
export interface MonitorView {
  readonly quorum: Names
  readonly epoch: number
  /** The msgr2 address of each monitor in its monmap, by name. */
  readonly mons: Readonly<Record<string, string>>
}

/** Machines with monitors, real or simulated. A command fails unless it gets a successful reply. */
export interface Deployment {
  /** Each machine has two places, so that its monitor can move. */
  readonly addrsOf: (name: string, hasMoved: boolean) => EntityAddrvec
  readonly start: (names: Names) => Promise<void>
  readonly stop: (names: Names, how: 'shut down' | 'kill') => Promise<void>
  /** `--extract-monmap` */
  readonly extract: (name: string) => Promise<MonMap>
  /** `--inject-monmap` */
  readonly inject: (name: string, map: MonMap) => Promise<void>
  /** `--mkfs --monmap` in an empty directory. */
  readonly create: (name: string, map: MonMap) => Promise<void>
  /** Runs one of Ceph's offline tools, given by its arguments, on the store. */
  readonly runTool: (name: string, tool: OfflineTool) => Promise<void>
  /** `ceph mon getmap` */
  readonly getMonmap: (at: string) => Promise<MonMap>
  readonly command: (at: string, prefix: string, fields: Readonly<Record<string, string>>) => Promise<string>
  /** Undefined if the monitor does not run, or does not reply. */
  readonly viewOf: (name: string) => Promise<MonitorView | undefined>
  /** Whether `holds` becomes true in the time that an operator would wait. */
  readonly waitFor: (holds: () => Promise<boolean>) => Promise<boolean>
  readonly wait: (ms: number) => Promise<void>
  /** The stopped `survivors` are about to continue alone, without the writes that only the `lost` monitors have. */
  readonly abandon: (lost: Names, survivors: Names) => Promise<void>
  readonly note: (text: string) => void
}

export const OFFLINE_TOOLS = ['compact', 'destructive-repair', 'store-copy'] as const
export type OfflineTool = (typeof OFFLINE_TOOLS)[number]

export const MACHINE_NAMES: Names = ['a', 'b', 'c', 'd', 'e']
