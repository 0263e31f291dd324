/**
 * A window is a part of a cluster's merged traces that can be checked alone. It begins at a cut: each monitor is either outside any
 * quorum, or active in a quorum whose members have all committed the same version and accepted no further one.
 */
import type { TraceLine } from '../../src/trace/line.ts'
import type { EffectLine } from '../effect/read.ts'

export type Line = TraceLine | EffectLine

export const isStep = (line: Line): line is TraceLine => 'machine' in line

/** A monitor at a cut. All of its store counts as synced. */
export interface MonitorStart {
  /** As `after` in a step of Paxos. The mode is `electing`, `leader.active` or `peon.active`. */
  readonly paxos: TraceLine['after']
  /** As `after` in a step of the election. The mode is `down` if no process runs. */
  readonly election: TraceLine['after']
  /** The ranks of `paxos` and `election` are those of this monmap. */
  readonly monmap: TraceLine['monmap']
  readonly abstains: boolean
}

/** A version that was committed before a cut. */
export interface Committed {
  readonly value: string
  /** Set if the value trims: the first committed version of a store that has applied it. */
  readonly firstKept?: number
}

export interface WindowStart {
  /** Has all of the window's `names`. */
  readonly monitors: ReadonlyMap<string, MonitorStart>
  /** The newest version that any monitor has committed. */
  readonly lastCommitted: number
  /** The versions up to `lastCommitted` that the window's lines mention. */
  readonly log: ReadonlyMap<number, Committed>
  /** The clients' writes that the window mentions, and that were committed before it, with their results. */
  readonly results: ReadonlyMap<string, number>
}

export interface Window {
  readonly names: readonly string[]
  /** Undefined if all monitors begin with their first start. */
  readonly start: WindowStart | undefined
  /** Steps and effects. Each monitor's are in its own order, and a message is received after it was sent. */
  readonly lines: readonly Line[]
  /** The steps that receive a message which was not sent in this window: a LEASE_ACK, or a message of the election. */
  readonly inFlight: ReadonlySet<TraceLine>
  /** The clients' writes whose Request is not in this window. */
  readonly invoked: ReadonlySet<string>
  /** False for the traces of earlier releases, of which `lines` has only the steps. */
  readonly hasEffects: boolean
}

export interface WindowResult {
  readonly verdict: 'conforms' | 'violates' | 'notChecked'
  /** Why the window does not conform, or was not checked. */
  readonly text: string
  /** The first of the window's `lines` that fails. */
  readonly line?: Line
}
