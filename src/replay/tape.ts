/** Runs the steps of a monitor and writes down all that they depend on: see step-record.ts. node/recorder.ts stores it. */
import { setWitness, type Witness } from '../base/witness.ts'
import { Writer } from '../codec/writer.ts'
import { type MonMap, monMapBytes } from '../map/mon-map/mon-map.ts'
import type { MonitorEffect } from '../monitor/effect.ts'
import type { MonitorEvent } from '../monitor/event.ts'
import { initialMonitor } from '../monitor/start.ts'
import type { MonitorConfig, MonitorState } from '../monitor/state.ts'
import { step } from '../monitor/step.ts'
import type { Disk, DiskEntry } from '../store/disk.ts'
import type { Transaction } from '../store/transaction.ts'
import { UnreadError } from '../store/unread.ts'
import { StoreView } from '../store/view.ts'
import { digestOf } from './digest.ts'
import { snapshotOf } from './snapshot.ts'
import { hideKeyTexts } from './stand-in.ts'
import {
  type Cause,
  type Failure,
  type Listing,
  type Note,
  type Outcome,
  writeCause,
  writeEnd,
  writeStored,
  writeWitnessed,
} from './step-record.ts'

export type Stepped = readonly [MonitorState, readonly MonitorEffect[]]

/** Keys whose values are in the current file already. With more, values are recorded again. */
const KNOWN_KEYS_MAX = 100_000
/** A block has room for a little more than the last one had, within these limits. */
const BLOCK_BYTES_MIN = 4096
const BLOCK_ROOM_MAX = 256 << 10

export class Tape {
  /** How many steps the process has made, recorded or not. */
  stepCount = 0
  private readonly disk: Disk
  private readonly onError: (error: unknown) => void
  /** Undefined while nothing is recorded. */
  private block: Writer | undefined = new Writer(BLOCK_BYTES_MIN)
  /** Reads between steps, such as those of the live page, and reads for a witnessed result are not recorded. */
  private recordsReads = false
  private hasMissed = false
  private notes: Note[] = []
  private readonly knownKeys = new Set<string>()
  private unflushed: Transaction[] = []

  /** An error of the recording never reaches the monitor: it is given to `onError`, and the recording pauses. */
  constructor(disk: Disk, onError: Tape['onError']) {
    this.disk = disk
    this.onError = onError
  }

  get length(): number {
    return this.block?.length ?? 0
  }

  /** The first state of the process. */
  start(config: MonitorConfig, monmap: MonMap): MonitorState {
    const store = StoreView.over(this.tapped())
    const cause = { _tag: 'Start', config, monmap: monMapBytes(monmap) } as const
    return this.recorded(cause, () => [initialMonitor(config, store, monmap), []])[0]
  }

  step(state: MonitorState, event: MonitorEvent): Stepped {
    const stepped = this.recorded(event, () => step(state, event))
    if (event._tag === 'WriteDone') this.unflushed = this.unflushed.slice(1)
    for (const effect of stepped[1]) if (effect._tag === 'Write') this.unflushed.push(effect.transaction)
    return stepped
  }

  /** The steps since the last call. */
  take(): Buffer {
    if (this.block === undefined) return Buffer.alloc(0)
    const bytes = this.block.done()
    this.block = new Writer(
      Math.min(Math.max(BLOCK_BYTES_MIN, bytes.length + (bytes.length >> 4)), BLOCK_ROOM_MAX),
    )
    hideKeyTexts(bytes)
    return bytes
  }

  pause(): void {
    this.block = undefined
  }

  /** Makes the following steps independent of earlier ones; gives the pieces of `state`, with which they begin. */
  cut(state: MonitorState): Generator<Buffer> {
    this.block = new Writer(BLOCK_BYTES_MIN)
    this.knownKeys.clear()
    return snapshotOf(state, [...this.unflushed])
  }

  private recorded(cause: Cause, run: () => Stepped): Stepped {
    this.stepCount++
    if (this.block === undefined) return run()
    this.write((w) => writeCause(w, cause))
    this.recordsReads = true
    this.hasMissed = false
    setWitness(this.witness)
    let stepped: Stepped | undefined
    try {
      stepped = run()
      return stepped
    } finally {
      setWitness(undefined)
      this.recordsReads = false
      this.write((w) => writeEnd(w, this.notes, this.outcomeOf(stepped)))
      if (this.notes.length > 0) this.notes = []
    }
  }

  private outcomeOf(stepped: Stepped | undefined): Outcome {
    if (stepped !== undefined) return digestOf(stepped[0], stepped[1])
    return this.hasMissed ? 'missed' : 'failed'
  }

  private write(write: (w: Writer) => void): void {
    try {
      if (this.block !== undefined) write(this.block)
    } catch (error) {
      this.pause()
      this.onError(error)
    }
  }

  private readonly witness: Witness = (label, compute) => {
    const { recordsReads } = this
    this.recordsReads = false
    try {
      const result = compute()
      if (recordsReads) this.write((w) => writeWitnessed(w, label, result))
      return result
    } finally {
      this.recordsReads = recordsReads
    }
  }

  private note(note: Note): void {
    if (this.recordsReads) this.notes.push(note)
  }

  private tapped(): Disk {
    const { disk } = this
    return {
      get: (key) => this.value(key, () => disk.get(key)),
      has: (key) => {
        const is = this.read(key, () => disk.has(key))
        if (!this.knownKeys.has(key)) this.note({ of: 'has', key, is })
        return is
      },
      keys: (prefix) => {
        const listing = this.listing('keys', prefix)
        const keys = this.read(listing, () => disk.keys?.(prefix))
        if (keys === undefined) listing.end = 'absent'
        return keys && this.listed(listing, keys, (key) => key)
      },
      entries: (from) => this.entries(from),
    }
  }

  private value<A extends Buffer | undefined>(key: string, from: () => A): A {
    const value = this.read(key, from)
    if (!this.recordsReads || this.knownKeys.has(key)) return value
    if (this.knownKeys.size >= KNOWN_KEYS_MAX) this.knownKeys.clear()
    this.knownKeys.add(key)
    this.write((w) => writeStored(w, key, value))
    return value
  }

  private listing(of: Listing['of'], from: string): Listing {
    const listing: Listing = { of, from, keys: [], end: 'unknown' }
    this.note(listing)
    return listing
  }

  private *entries(from: string): Generator<DiskEntry> {
    const all = this.disk.entries(from)
    for (const { key, value } of this.listed(this.listing('entries', from), all, ({ key }) => key))
      yield { key, value: () => this.value(key, value) }
  }

  private *listed<A>(listing: Listing, items: Iterable<A>, keyOf: (item: A) => string): Generator<A> {
    try {
      for (const item of items) {
        if (this.recordsReads) listing.keys.push(keyOf(item))
        yield item
      }
      listing.end = 'end'
    } catch (error) {
      listing.end = this.failureOf(error)
      throw error
    }
  }

  /** Notes it if the read of a key, or for a listing, fails. */
  private read<A>(what: string | Listing, from: () => A): A {
    try {
      return from()
    } catch (error) {
      const why = this.failureOf(error)
      if (typeof what === 'string') this.note({ of: 'failure', key: what, why })
      else what.end = why
      throw error
    }
  }

  private failureOf(error: unknown): Failure {
    const isMiss = error instanceof UnreadError && error.why._tag === 'StoreMiss'
    this.hasMissed ||= isMiss
    return isMiss ? 'missed' : 'unreadable'
  }
}
