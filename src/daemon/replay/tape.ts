/**
 * Runs the steps of a monitor and records all that they depend on: see step-record.ts. daemon/trace/recorder.ts stores the records.
 *
 * Events, states and effects are immutable, so they are only buffered at first. Several steps are hashed and written together,
 * which is faster: between two steps, the monitor's other work evicts this code from the CPU caches.
 *
 * Limits: the buffer is written out after `BUFFERED_STEPS_MAX` steps, or once its steps have received and read `BUFFERED_BYTES_MAX`.
 */
import { lastItems } from '#base/ordered.ts'
import type { ResultRecorder } from '#ceph/auth/entropy.ts'
import { Writer } from '#ceph/codec/writer.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import type { Disk, DiskEntry } from '#ceph/store/disk.ts'
import { ReadError } from '#ceph/store/read-error.ts'
import type { Transaction } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorConfig, MonitorState } from '#monitor/core/state.ts'
import { Jobs, type StepResult } from '#monitor/jobs.ts'
import { initialMonitor } from '#monitor/start.ts'
import { computeDigest, StateHasher } from './digest.ts'
import { redactKeyTexts } from './redact.ts'
import { encodeSnapshot } from './snapshot.ts'
import {
  type Cause,
  type ReadFailure,
  type Listing,
  type RecordedRead,
  type Inputs,
  type MessageReceivedEvent,
  writeMessage,
  writeCause,
  writeInputsAndOutcome,
} from './step-record.ts'

/** The size limit of `knownKeys`, the keys whose values are already in the current file. A full set is cleared. */
const KNOWN_KEYS_MAX = 100_000
/** The memory of a block is reused, unless a large step has made it grow beyond this size. */
const BLOCK_BYTES_REUSED = 256 << 10
/**
 * The maximum number of buffered steps. A larger buffer makes writes cheaper but a flood of reads more expensive: the steps leave the CPU
 * caches, and the garbage collector copies them.
 */
const BUFFERED_STEPS_MAX = 24
const BUFFERED_BYTES_MAX = 32 << 10

interface StepInputs extends Inputs {
  readonly values: Inputs['values'][number][]
  readonly reads: RecordedRead[]
  readonly recordedResults: Inputs['recordedResults'][number][]
}

/** A step that has run but is not encoded yet. */
interface BufferedStep {
  readonly cause: Cause
  /** The cause again, if it is a message. Testing the kind of the event later would take longer. */
  message: MessageReceivedEvent | undefined
  /** Undefined for a step without inputs, which is the common case. */
  inputs: StepInputs | undefined
  /** The result of the step, or why it did not complete. */
  stepped: StepResult | 'missed' | 'failed'
}

const ensureInputs = (buffered: BufferedStep): StepInputs =>
  (buffered.inputs ??= { values: [], reads: [], recordedResults: [] })

/**
 * Returns the writes that are not on disk after these steps, which are the newest, as writes complete in order. `before` is that list
 * before the first step.
 */
const unflushedAfter = (
  buffered: readonly BufferedStep[],
  before: readonly Transaction[],
): readonly Transaction[] => {
  let count: number | undefined
  const newestFirst: Transaction[] = []
  for (let i = buffered.length - 1; i >= 0 && newestFirst.length < (count ?? Infinity); i--) {
    const stepped = buffered[i]?.stepped
    if (typeof stepped !== 'object') continue
    count ??= stepped[0].writes.length
    if (count > 0)
      for (const effect of stepped[1].toReversed())
        if (effect._tag === 'Write') newestFirst.push(effect.transaction)
  }
  if (count === undefined) return before
  return lastItems([...before, ...newestFirst.reverse()], count)
}

export class Tape {
  /** How many steps the process has run, recorded or not. */
  stepCount = 0
  /** The size in bytes of the encoded steps that `take` has not returned yet. */
  length = 0
  private readonly disk: Disk
  private readonly jobs: Jobs
  private readonly onError: (error: unknown) => void
  /** The output buffer; undefined while the recording is paused. */
  private block: Writer | undefined = new Writer()
  private buffered: BufferedStep[] = []
  private bufferedBytes = 0
  /** The step whose reads are being recorded. Undefined between steps (the status page reads then), and inside `tap`. */
  private current: BufferedStep | undefined
  private hasMissed = false
  private readonly hasher = new StateHasher()
  private readonly knownKeys = new Set<string>()
  /** The store transactions that were still in flight after the last step that left the buffer. */
  private unflushed: readonly Transaction[] = []

  /** Recording errors never reach the monitor: they are passed to `onError`, and the recording pauses. */
  constructor(disk: Disk, onError: Tape['onError'], jobs = new Jobs()) {
    this.jobs = jobs
    this.disk = disk
    this.onError = onError
  }

  /** Creates and records the first state of the process. */
  start(config: MonitorConfig, monmap: MonMap): MonitorState {
    const buffered = this.begin({ _tag: 'Start', config, monmap: monMapBytes(monmap) })
    try {
      const state = initialMonitor(config, StoreView.over(this.recordingDisk()), monmap)
      buffered.stepped = [state, []]
      return state
    } finally {
      this.end(buffered)
    }
  }

  /** Runs and records a step. Attaches the recorder of results to the event's entropy; see ceph/auth/entropy.ts. */
  step(state: MonitorState, event: MonitorEvent): StepResult {
    const buffered = this.begin(event)
    try {
      Object.assign(event.entropy, { tap: this.tap })
      buffered.stepped = this.jobs.step(state, event)
      if (event._tag === 'MessageReceived') buffered.message = event
      return buffered.stepped
    } finally {
      this.end(buffered)
    }
  }

  /** Counts a message's size towards BUFFERED_BYTES_MAX, before its step. Reading the size from the event would be slower. */
  addMessageBytes(bytes: number): void {
    this.bufferedBytes += bytes
  }

  /** Returns the encoded steps since the last call; the next step may overwrite these bytes. */
  take(): Buffer {
    this.writeBuffered()
    if (this.block === undefined) return Buffer.alloc(0)
    const bytes = this.block.rewind()
    this.length = 0
    if (bytes.length > BLOCK_BYTES_REUSED) this.block = new Writer()
    redactKeyTexts(bytes)
    return bytes
  }

  pause(): void {
    this.block = undefined
    this.length = 0
  }

  /** Starts a new file whose steps are independent of earlier steps. Returns the chunks of the snapshot of `state` with which it begins. */
  cut(state: MonitorState): Generator<Buffer> {
    this.writeBuffered()
    this.block = new Writer()
    this.length = 0
    this.knownKeys.clear()
    return encodeSnapshot(state, this.unflushed)
  }

  private begin(cause: Cause): BufferedStep {
    this.stepCount++
    this.hasMissed = false
    return (this.current = { cause, message: undefined, inputs: undefined, stepped: 'failed' })
  }

  private end(buffered: BufferedStep): void {
    this.current = undefined
    if (this.hasMissed && buffered.stepped === 'failed') buffered.stepped = 'missed'
    if (this.buffered.push(buffered) >= BUFFERED_STEPS_MAX || this.bufferedBytes >= BUFFERED_BYTES_MAX)
      this.writeBuffered()
  }

  private writeBuffered(): void {
    const { buffered, block } = this
    this.buffered = []
    this.bufferedBytes = 0
    this.unflushed = unflushedAfter(buffered, this.unflushed)
    if (block === undefined) return
    try {
      for (const { cause, message, inputs, stepped } of buffered) {
        if (message === undefined) writeCause(block, cause)
        else writeMessage(block, message)
        const hasSucceeded = typeof stepped !== 'string'
        writeInputsAndOutcome(
          block,
          inputs,
          hasSucceeded ? computeDigest(this.hasher.next(stepped[0]), stepped[1]) : stepped,
        )
      }
      this.length = block.length
    } catch (error) {
      this.pause()
      this.onError(error)
    }
  }

  private readonly tap: ResultRecorder = (label, compute) => {
    const { current } = this
    this.current = undefined
    try {
      const result = compute()
      if (current !== undefined) ensureInputs(current).recordedResults.push([label, result])
      return result
    } finally {
      this.current = current
    }
  }

  private addRecordedRead(read: RecordedRead): void {
    if (this.current !== undefined) ensureInputs(this.current).reads.push(read)
  }

  private recordingDisk(): Disk {
    const { disk } = this
    const get = (key: string): Buffer | undefined => disk.get(key)
    return {
      get: (key) => this.readAndRecordValue(key, get),
      has: (key) => {
        const is = this.read(key, () => disk.has(key))
        if (!this.knownKeys.has(key)) this.addRecordedRead({ of: 'has', key, is })
        return is
      },
      keys: (prefix) => {
        const listing = this.startListing('keys', prefix)
        const keys = this.read(listing, () => disk.keys?.(prefix))
        if (keys === undefined) listing.end = 'absent'
        return keys && this.recordListing(listing, keys, (key) => key)
      },
      entries: (from) => this.entries(from),
    }
  }

  private readAndRecordValue<A extends Buffer | undefined>(key: string, from: (key: string) => A): A {
    let value: A
    try {
      value = from(key)
    } catch (error) {
      this.addRecordedRead({ of: 'failure', key, why: this.failureOf(error) })
      throw error
    }
    if (this.current === undefined || this.knownKeys.has(key)) return value
    if (this.knownKeys.size >= KNOWN_KEYS_MAX) this.knownKeys.clear()
    this.knownKeys.add(key)
    ensureInputs(this.current).values.push([key, value])
    this.bufferedBytes += value?.length ?? 0
    return value
  }

  private startListing(of: Listing['of'], from: string): Listing {
    const listing: Listing = { of, from, keys: [], end: 'unknown' }
    this.addRecordedRead(listing)
    return listing
  }

  private *entries(from: string): Generator<DiskEntry> {
    const all = this.disk.entries(from)
    for (const { key, value } of this.recordListing(
      this.startListing('entries', from),
      all,
      ({ key }) => key,
    ))
      // A value that is recorded outlives the cursor.
      yield {
        key,
        value: (access) =>
          this.readAndRecordValue(key, () => value(this.current === undefined ? access : 'copy')),
      }
  }

  private *recordListing<A>(listing: Listing, items: Iterable<A>, keyOf: (item: A) => string): Generator<A> {
    try {
      for (const item of items) {
        if (this.current !== undefined) listing.keys.push(keyOf(item))
        yield item
      }
      listing.end = 'end'
    } catch (error) {
      listing.end = this.failureOf(error)
      throw error
    }
  }

  /** Runs a disk read, for one key or for a listing. If the read fails, records the failure. */
  private read<A>(what: string | Listing, from: () => A): A {
    try {
      return from()
    } catch (error) {
      const why = this.failureOf(error)
      if (typeof what === 'string') this.addRecordedRead({ of: 'failure', key: what, why })
      else what.end = why
      throw error
    }
  }

  private failureOf(error: unknown): ReadFailure {
    const isMiss = error instanceof ReadError && error.why._tag === 'StoreMiss'
    this.hasMissed ||= isMiss
    return isMiss ? 'missed' : 'unreadable'
  }
}
