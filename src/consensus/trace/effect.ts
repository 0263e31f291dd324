/**
 * Lines of a trace of effects: what a monitor's process did, as opposed to what its handlers asked for. spec/TraceMonProcess.tla judges
 * them, so they have no number beyond 32 bits.
 *
 * A line of the store is written after RocksDB has returned, and a line of a message before the message is sent.
 */

export const TRACE_SUFFIX = '.trace.ndjson'
const EFFECTS_SUFFIX = '.effects.ndjson'

/** The file with the effects that belong to a trace; undefined unless the trace has the usual name. */
export const effectsPathOf = (tracePath: string): string | undefined =>
  tracePath.endsWith(TRACE_SUFFIX) ? tracePath.slice(0, -TRACE_SUFFIX.length) + EFFECTS_SUFFIX : undefined

/** A Paxos value in the store. */
export interface TracedValue {
  readonly version: number
  /** Its length and checksum. */
  readonly value: string
  /** The clients' writes that it carries out, in order, with the result of each. */
  readonly writes: readonly { readonly id: string; readonly result: number }[]
  /** The new version of each service that it changes. */
  readonly versions: ServiceVersions
}

type ServiceVersions = Readonly<Record<string, number>>

/** The numbers of Paxos and of the election that a store has, or that a transaction changes. */
export interface TracedNumbers {
  readonly lastCommitted?: number
  readonly acceptedPn?: number
  readonly pendingPn?: number
  readonly epoch?: number
}

export interface TracedStore {
  readonly numbers: TracedNumbers
  readonly values: readonly TracedValue[]
  readonly versions: ServiceVersions
}

export type TracedEffect =
  /**
   * `Start`: a process has opened its store; `values` are the newest ones. `Checkpoint`: the store with all writes that were asked for;
   * `values` has only the accepted one, and a step of the same name follows for each state machine. `gap` says why lines are missing
   * before this one. The field `time` is comparable between processes with the same `clock`.
   */
  | (TracedStore & {
      readonly action: 'Start' | 'Checkpoint'
      readonly clock: string
      readonly abstains: boolean
      readonly gap?: string
    })
  /** RocksDB has applied a transaction. `empties` is set if it first erases all of Paxos's keys. */
  | {
      readonly action: 'Write'
      readonly empties: boolean
      readonly numbers: TracedNumbers
      readonly values: readonly TracedValue[]
      readonly erased: readonly number[]
    }
  /** RocksDB has returned from a write with an fsync: all earlier transactions are on disk. */
  | { readonly action: 'Sync' }
  /** A message that relies on the sender's disk is handed to the messenger. */
  | {
      readonly action: 'Send'
      readonly op: string
      readonly epoch: number
      readonly pn: number
      readonly lastCommitted: number
    }
  /** A leader treats a version as committed from now on. */
  | { readonly action: 'Commit'; readonly version: number; readonly quorum: readonly string[] }
  /** A client's write has arrived, or a read of `service`. A write has the same id whenever and wherever it is repeated. */
  | { readonly action: 'Request'; readonly id: string; readonly isWrite: boolean; readonly service: string }
  /** `version` is the version of the service in the message to the client. */
  | {
      readonly action: 'Reply'
      readonly id: string
      readonly isWrite: boolean
      readonly service: string
      readonly result: number
      readonly version: number
    }

/** Seconds and microseconds. */
export type TracedTime = readonly [number, number]

export const tracedTime = (ms: number): TracedTime => [Math.floor(ms / 1e3), Math.floor((ms % 1e3) * 1e3)]

/** The fields of every line. Earlier releases wrote only the first three. */
export interface EffectStamp {
  readonly node: string
  /** Counts the effects of one process from 0. */
  readonly n: number
  /** On the machine's monotonic clock. */
  readonly time: TracedTime
  /** The time of day. */
  readonly wall: TracedTime
  /** The number of steps (record.ts) that the process has traced. */
  readonly steps: number
  /** In Write and Send: what `steps` was when the core asked for it; 0 if tracing was off. */
  readonly asked: number | undefined
}
