/**
 * A step as it is recorded: its event, what it has read, and its result.
 *
 * Grammar: step    = cause, (VALUE | READ | TAP)*, END
 *          cause   = START value | (MESSAGE message | TIMER string | RESUME string | WRITTEN u32 | EVENT value), f64 now, f64 boot, f64 awake
 *          message = i32 connection, u64 seq, u64 tid, u16 type, u16 priority, u16 version, u16 compat,
 *                    three u32 lengths, front, middle, data
 *          VALUE   = string key, optional blob: a value of the store, recorded only on its first read in each recording file
 *          READ    = value: any other read of the store (a listing, a `has`, or a failed read)
 *          TAP     = string label, value: see `recordedResult` in ceph/auth/entropy.ts
 *          END     = u8 outcome, four i32: see digest.ts
 */
import * as E from 'fp-ts/lib/Either.js'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { Reader } from '#ceph/codec/reader.ts'
import type { Writer } from '#ceph/codec/writer.ts'
import { decodeMessage } from '#ceph/message/message.ts'
import { splitKey } from '#ceph/store/key.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { Queue } from '#monitor/core/run-queue.ts'
import type { MonitorConfig } from '#monitor/core/state.ts'
import type { Digest } from './digest.ts'
import type { Rename } from './older-names.ts'
import { redactInStoredValue } from './redact.ts'
import { redactInMessage, mayHaveSecret } from './redact-message.ts'
import { readValue, writeCopy, writeValue } from './value.ts'

const TAG = {
  start: 1,
  message: 2,
  timer: 3,
  written: 4,
  event: 5,
  value: 6,
  read: 7,
  tap: 8,
  end: 9,
  /** This tag occurs only in older recordings, where it precedes a cause. */
  unused: 10,
  resume: 11,
} as const

/** The startup inputs of a monitor process, other than its store. */
interface Start {
  readonly _tag: 'Start'
  readonly config: MonitorConfig
  readonly monmap: Buffer
}

export type Cause = Start | MonitorEvent

/** Why a store read has failed: a cache miss, or a read error of the disk. */
export type ReadFailure = 'missed' | 'unreadable'

/** The keys that a step has read through the disk's `entries` or `keys`. */
export interface Listing {
  readonly of: 'entries' | 'keys'
  readonly from: string
  readonly keys: string[]
  /** How the listing ended: `unknown` if the step read no further, `absent` if no key list was available for the prefix. */
  end: 'unknown' | 'end' | 'absent' | ReadFailure
}

export type RecordedRead =
  | Listing
  | { readonly of: 'has'; readonly key: string; readonly is: boolean }
  | { readonly of: 'failure'; readonly key: string; readonly why: ReadFailure }

/** A step's digest; or `missed` if a store miss aborted it and its event is delivered again; or `failed` if it crashed the process. */
type Outcome = Digest | 'missed' | 'failed'

const OUTCOMES = ['done', 'missed', 'failed'] as const

/** The inputs of a step other than its state and cause: store reads, and the results of `recordedResult` calls. */
export interface Inputs {
  readonly values: readonly (readonly [key: string, value: Buffer | undefined])[]
  readonly reads: readonly RecordedRead[]
  readonly recordedResults: readonly (readonly [label: string, result: unknown])[]
}

export interface StepRecord extends Inputs {
  readonly cause: Cause
  readonly outcome: Outcome
}

/** Writes the part of a step's record that follows its cause. */
export const writeInputsAndOutcome = (w: Writer, inputs: Inputs | undefined, outcome: Outcome): void => {
  if (inputs !== undefined) writeInputs(w, inputs)
  writeEnd(w, outcome)
}

const writeInputs = (w: Writer, { values, reads, recordedResults }: Inputs): void => {
  for (const [key, value] of values) {
    w.u8(TAG.value)
    w.string(key)
    w.optional(value, (out, bytes) =>
      writeCopy(out, bytes, (copy) => redactInStoredValue(...splitKey(key), copy)),
    )
  }
  for (const [label, result] of recordedResults) {
    w.u8(TAG.tap)
    w.string(label)
    writeValue(w, result)
  }
  for (const read of reads) {
    w.u8(TAG.read)
    writeValue(w, read)
  }
}

let viewedBuffer: Buffer | undefined
let view: DataView = new DataView(new ArrayBuffer(0))

/** Returns a cached DataView of `out`. A DataView writes a number in a fraction of the time that a Buffer takes. */
const viewOf = (out: Buffer): DataView => {
  if (out !== viewedBuffer) [viewedBuffer, view] = [out, new DataView(out.buffer, out.byteOffset, out.length)]
  return view
}

export type MessageReceivedEvent = Extract<MonitorEvent, { _tag: 'MessageReceived' }>

export const writeCause = (w: Writer, cause: Cause): void => {
  if (cause._tag === 'Start') {
    w.u8(TAG.start)
    writeValue(w, cause)
    return
  }
  if (cause._tag === 'WriteDone') writeWriteDone(w, cause)
  else if (cause._tag === 'MessageReceived') writeMessage(w, cause)
  else writeOtherEvent(w, cause)
}

const writeWriteDone = (w: Writer, cause: Extract<MonitorEvent, { _tag: 'WriteDone' }>): void => {
  const offset = w.length
  const dataView = viewOf(w.reserve(WRITE_DONE_BYTES + STAMP_BYTES))
  dataView.setUint8(offset, TAG.written)
  dataView.setUint32(offset + 1, cause.write, true)
  setStamp(dataView, offset + WRITE_DONE_BYTES, cause.now, cause.bootMs, cause.awakeMs)
}

const writeOtherEvent = (w: Writer, cause: MonitorEvent): void => {
  if (cause._tag === 'TimerFired') {
    w.u8(TAG.timer)
    w.string(cause.timer)
  } else if (cause._tag === 'Resume' && typeof cause.runnable === 'string') {
    w.u8(TAG.resume)
    w.string(cause.runnable)
  } else {
    const {
      now: _now,
      bootMs: _boot,
      awakeMs: _awake,
      entropy: _entropy,
      logLevelMax: _level,
      ...unstamped
    } = cause
    w.u8(TAG.event)
    writeValue(w, unstamped)
  }
  setStamp(viewOf(w.reserve(STAMP_BYTES)), w.length - STAMP_BYTES, cause.now, cause.bootMs, cause.awakeMs)
}

/** Writes an event's clock readings. They are passed as numbers, because megamorphic property access on events is slow. */
const setStamp = (dataView: DataView, offset: number, now: number, bootMs: number, awakeMs: number): void => {
  dataView.setFloat64(offset, now, true)
  dataView.setFloat64(offset + 8, bootMs, true)
  dataView.setFloat64(offset + 16, awakeMs, true)
}

// Sizes of the most common fixed-size parts of a record. They are written through a DataView, which is twice as fast as Writer's methods.
const STAMP_BYTES = 24
const MESSAGE_HEAD_BYTES = 41
const WRITE_DONE_BYTES = 5
const END_BYTES = 18

/** `writeCause` for a received message. */
export const writeMessage = (
  w: Writer,
  { connection, raw, message, now, bootMs, awakeMs }: MessageReceivedEvent,
): void => {
  const { front, middle, data } = raw
  const offset = w.length
  const frontAt = offset + MESSAGE_HEAD_BYTES
  const middleAt = frontAt + front.length
  const dataAt = middleAt + middle.length
  const end = dataAt + data.length
  const out = w.reserve(end + STAMP_BYTES - offset)
  const dataView = viewOf(out)
  dataView.setUint8(offset, TAG.message)
  dataView.setInt32(offset + 1, connection, true)
  dataView.setBigUint64(offset + 5, raw.seq, true)
  dataView.setBigUint64(offset + 13, raw.tid, true)
  dataView.setUint16(offset + 21, raw.type, true)
  dataView.setUint16(offset + 23, raw.priority, true)
  dataView.setUint16(offset + 25, raw.version, true)
  dataView.setUint16(offset + 27, raw.compat, true)
  dataView.setUint32(offset + 29, middleAt - frontAt, true)
  dataView.setUint32(offset + 33, dataAt - middleAt, true)
  dataView.setUint32(offset + 37, end - dataAt, true)
  out.set(front, frontAt)
  if (dataAt > middleAt) out.set(middle, middleAt)
  if (end > dataAt) out.set(data, dataAt)
  setStamp(dataView, end, now, bootMs, awakeMs)
  if (!mayHaveSecret(message)) return
  redactInMessage(message, raw, {
    front: out.subarray(frontAt, middleAt),
    data: end > dataAt ? out.subarray(dataAt, end) : data,
  })
}

const writeEnd = (w: Writer, outcome: Outcome): void => {
  const digest = typeof outcome === 'string' ? NO_DIGEST : outcome
  const dataView = viewOf(w.reserve(END_BYTES))
  const offset = w.length - END_BYTES
  dataView.setUint8(offset, TAG.end)
  dataView.setUint8(offset + 1, typeof outcome === 'string' ? OUTCOMES.indexOf(outcome) : 0)
  dataView.setInt32(offset + 2, digest.state, true)
  dataView.setInt32(offset + 6, digest.writes, true)
  dataView.setInt32(offset + 10, digest.messages, true)
  dataView.setInt32(offset + 14, digest.timers, true)
}

const NO_DIGEST: Digest = { state: 0, writes: 0, messages: 0, timers: 0 }

/** The entropy of replayed events. Recordings contain no random bytes, only the results that steps have computed from them. */
const NO_ENTROPY = Buffer.alloc(32)

// The casts in the rest of this file give values the types that they had when they were recorded.

const readCause = (r: Reader, rename: Rename): Cause => {
  const tag = r.u8()
  if (tag === TAG.start) return readValue(r, rename) as Start
  const unstamped = readEvent(r, tag === TAG.unused ? r.u8() : tag, rename)
  return {
    ...unstamped,
    now: r.f64(),
    bootMs: r.f64(),
    awakeMs: r.f64(),
    entropy: NO_ENTROPY,
  } as MonitorEvent
}

/** Timers of older recordings, and the queues that have replaced them. */
const LEGACY_TIMERS: Readonly<Record<string, Queue>> = {
  wake: 'requests',
  output: 'catchUp',
  expiry: 'expiry',
  lateTick: 'tick',
  versions: 'versions',
}

const readEvent = (r: Reader, tag: number, rename: Rename): object => {
  if (tag === TAG.resume) return { _tag: 'Resume', runnable: r.string() }
  if (tag === TAG.timer) {
    const timer = r.string()
    const runnable = LEGACY_TIMERS[timer]
    return runnable === undefined ? { _tag: 'TimerFired', timer } : { _tag: 'Resume', runnable }
  }
  if (tag === TAG.written) return { _tag: 'WriteDone', write: r.u32() }
  if (tag === TAG.event) return readValue(r, rename) as object
  if (tag !== TAG.message) r.bad(`unknown kind of event ${tag}`)
  const connection = r.i32()
  const head = {
    seq: r.u64(),
    tid: r.u64(),
    type: r.u16(),
    priority: r.u16(),
    version: r.u16(),
    compat: r.u16(),
  }
  const [frontBytes, middleBytes, dataBytes] = [r.u32(), r.u32(), r.u32()]
  const raw = { ...head, front: r.raw(frontBytes), middle: r.raw(middleBytes), data: r.raw(dataBytes) }
  const message = decodeMessage(raw)
  if (E.isLeft(message)) r.bad(`message of type ${raw.type}: ${describeDecodeError(message.left)}`)
  return { _tag: 'MessageReceived', connection, raw, message: E.isRight(message) ? message.right : undefined }
}

const readStep = (r: Reader, rename: Rename): StepRecord => {
  const cause = readCause(r, rename)
  const values: [string, Buffer | undefined][] = []
  const reads: RecordedRead[] = []
  const recordedResults: [string, unknown][] = []
  for (let tag = r.u8(); tag !== TAG.end && !r.failed; tag = r.u8())
    if (tag === TAG.value) values.push([r.string(), r.optional(r.blob)])
    else if (tag === TAG.read) reads.push(readValue(r, rename) as RecordedRead)
    else if (tag === TAG.tap) recordedResults.push([r.string(), readValue(r, rename)])
    else r.bad(`unknown tag ${tag} in a step record`)
  const outcomeName = OUTCOMES[r.u8()] ?? 'failed'
  const digest = { state: r.i32(), writes: r.i32(), messages: r.i32(), timers: r.i32() }
  return { cause, values, reads, recordedResults, outcome: outcomeName === 'done' ? digest : outcomeName }
}

/** Decodes the steps in one block of a recording. Errors: a description of the decoding error. */
export const readSteps = (block: Buffer, rename: Rename): E.Either<string, readonly StepRecord[]> => {
  const r = new Reader(block)
  const steps: StepRecord[] = []
  while (r.remaining > 0 && !r.failed) steps.push(readStep(r, rename))
  return E.mapLeft(describeDecodeError)(r.done(steps))
}
