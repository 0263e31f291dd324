/**
 * Lines of a trace: what each handler did, one JSON object per line, for the conformance check.
 *
 * A line is created at the end of a handler, before any await, and must be written before the messages that it lists are sent.
 * So when a message is received, its sender's line exists. Lines have no timestamps. The counter `n` orders the lines of one
 * process; between processes, a message is received after it was sent. `received` identifies a message on its connection.
 *
 * Numbers beyond 32 bits are written as decimal text.
 */

/** JSON that a line may hold. */
type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** Identifies a received message by its sequence number on its connection. The numbers increase within one session. */
interface MessageId {
  readonly connection: number
  /** The number of times that the peer began a new session on this connection. */
  readonly session: number
  /** u64, decimal. */
  readonly seq: string
}

/** The record of one handler call; `before`, `after` and `out` are projections onto the spec, computed in election/ or paxos/. */
export interface TraceStep {
  readonly machine: 'election' | 'paxos'
  /** Tag of the event, which is the name of the spec's action. */
  readonly action: string
  /** The fields of the event that the spec models. For a received message, `from` is the sender. */
  readonly args: Readonly<Record<string, Json>>
  /** The received message that this step handles. */
  readonly received?: MessageId
  /** The monitor's monmap, with the names by rank: in lines of the election, of the start of a term, and of a store sync. */
  readonly monmap?: { readonly epoch: number; readonly ranks: readonly string[] }
  /** In the first line of a process, in votes, and at the start of a term. */
  readonly store?: {
    /** Why the monitor abstains; empty if it does not. */
    readonly abstention: string
    /** In votes: the epoch of the newest monmap in the log. */
    readonly monmapEpoch?: number
    /** In the first line: whether the store has no election epoch, no promise and no value. */
    readonly isEmpty?: boolean
  }
  /** In the first line of a process that also records its effects (effect.ts). */
  readonly hasEffects?: boolean
  readonly before: Readonly<Record<string, Json>>
  readonly after: Readonly<Record<string, Json>>
  /** Writes and messages that the handler requested, in order. */
  readonly out: readonly Readonly<Record<string, Json>>[]
}

/**
 * Formats one trace line, including its newline.
 *
 * Format: `n` counts the lines of one process from 0; `node` is the monitor's name.
 */
export const traceLine = (node: string, n: number, step: TraceStep): string =>
  `${JSON.stringify({ node, n, ...step })}\n`
