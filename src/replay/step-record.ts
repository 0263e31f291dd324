/**
 * A step as it is recorded: its event, what it has read, and what it has led to.
 *
 * Grammar: step    = cause, (VALUE | NOTE | WITNESS)*, END
 *          cause   = START value | (MESSAGE message | TIMER string | WRITTEN u32 | EVENT value), f64 now, f64 boot, f64 awake
 *          message = u32 connection, u64 seq, u64 tid, u16 type, u16 priority, u16 version, u16 compat,
 *                    u32 length of front, blob { front, data }, blob middle
 *          VALUE   = string key, optional blob: a value of the store, the first time that a step of this file reads it
 *          NOTE    = value: any other read; see Note
 *          WITNESS = string label, value: see base/witness.ts
 *          END     = u8 outcome, and after `done` four i32: see digest.ts
 */
import * as E from 'fp-ts/lib/Either.js'
import { describeDecodeError } from '../codec/error.ts'
import { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { decodeMessage } from '../message/message.ts'
import type { MonitorEvent, TimerName } from '../monitor/event.ts'
import type { MonitorConfig } from '../monitor/state.ts'
import { splitKey } from '../store/key.ts'
import { type Digest, PARTS } from './digest.ts'
import { hideStored } from './stand-in.ts'
import { hideInMessage } from './stand-in-message.ts'
import { readValue, writeCopy, writeValue } from './value.ts'

const TAG = {
  start: 1,
  message: 2,
  timer: 3,
  written: 4,
  event: 5,
  value: 6,
  note: 7,
  witness: 8,
  end: 9,
} as const

/** What a process is made of besides its store. */
export interface Start {
  readonly _tag: 'Start'
  readonly config: MonitorConfig
  readonly monmap: Buffer
}

export type Cause = Start | MonitorEvent

/** How a read has failed: it needed the disk, or the disk could not be read. */
export type Failure = 'missed' | 'unreadable'

/** The keys that a step has taken from `entries` or `keys` of the disk. */
export interface Listing {
  readonly of: 'entries' | 'keys'
  readonly from: string
  readonly keys: string[]
  /** What followed them: `unknown` if the step did not ask, `absent` if the disk had no list of the prefix. */
  end: 'unknown' | 'end' | 'absent' | Failure
}

export type Note =
  | Listing
  | { readonly of: 'has'; readonly key: string; readonly is: boolean }
  | { readonly of: 'failure'; readonly key: string; readonly why: Failure }

/** A step that has `missed` a value has no effect, and its event comes again. One that has `failed` has ended the process. */
export type Outcome = Digest | 'missed' | 'failed'

const OUTCOMES = ['done', 'missed', 'failed'] as const

export interface StepRecord {
  readonly cause: Cause
  readonly values: readonly (readonly [key: string, value: Buffer | undefined])[]
  readonly notes: readonly Note[]
  readonly witnessed: readonly (readonly [label: string, result: unknown])[]
  readonly outcome: Outcome
}

export const writeCause = (w: Writer, cause: Cause): void => {
  switch (cause._tag) {
    case 'Start':
      w.u8(TAG.start)
      writeValue(w, cause)
      return
    case 'MessageReceived':
      writeMessage(w, cause)
      break
    case 'TimerFired':
      w.u8(TAG.timer)
      w.string(cause.timer)
      break
    case 'WriteDone':
      w.u8(TAG.written)
      w.u32(cause.write)
      break
    default: {
      const { now: _now, bootMs: _bootMs, awakeMs: _awakeMs, entropy: _entropy, ...happening } = cause
      w.u8(TAG.event)
      writeValue(w, happening)
    }
  }
  w.f64(cause.now)
  w.f64(cause.bootMs)
  w.f64(cause.awakeMs)
}

const writeMessage = (
  w: Writer,
  { connection, raw, message }: Extract<MonitorEvent, { _tag: 'MessageReceived' }>,
): void => {
  const { front, data } = raw
  w.u8(TAG.message)
  w.u32(connection)
  w.u64(raw.seq)
  w.u64(raw.tid)
  w.u16(raw.type)
  w.u16(raw.priority)
  w.u16(raw.version)
  w.u16(raw.compat)
  w.u32(front.length)
  w.u32(front.length + data.length)
  w.fixed(front.length + data.length, (out, at) => {
    const dataAt = at + front.length
    out.set(front, at)
    if (data.length > 0) out.set(data, dataAt)
    hideInMessage(message, raw, {
      front: out.subarray(at, dataAt),
      data: data.length === 0 ? data : out.subarray(dataAt, dataAt + data.length),
    })
  })
  w.blob(raw.middle)
}

export const writeStored = (w: Writer, key: string, value: Buffer | undefined): void => {
  w.u8(TAG.value)
  w.string(key)
  w.optional(value, (out, bytes) => writeCopy(out, bytes, (copy) => hideStored(...splitKey(key), copy)))
}

export const writeWitnessed = (w: Writer, label: string, result: unknown): void => {
  w.u8(TAG.witness)
  w.string(label)
  writeValue(w, result)
}

export const writeEnd = (w: Writer, notes: readonly Note[], outcome: Outcome): void => {
  for (const note of notes) {
    w.u8(TAG.note)
    writeValue(w, note)
  }
  w.u8(TAG.end)
  w.u8(OUTCOMES.indexOf(typeof outcome === 'string' ? outcome : 'done'))
  if (typeof outcome !== 'string') for (const part of PARTS) w.i32(outcome[part])
}

/** No recording has random bytes: what steps have drawn from them is witnessed. */
const NO_ENTROPY = Buffer.alloc(32)

// The casts in the rest of this file give values the types that they had when they were recorded.

const readCause = (r: Reader): Cause => {
  const tag = r.u8()
  if (tag === TAG.start) return readValue(r) as Start
  const happening = readHappening(r, tag)
  return {
    ...happening,
    now: r.f64(),
    bootMs: r.f64(),
    awakeMs: r.f64(),
    entropy: NO_ENTROPY,
  } as MonitorEvent
}

const readHappening = (r: Reader, tag: number): object => {
  if (tag === TAG.timer) return { _tag: 'TimerFired', timer: r.string() as TimerName }
  if (tag === TAG.written) return { _tag: 'WriteDone', write: r.u32() }
  if (tag === TAG.event) return readValue(r) as object
  if (tag !== TAG.message) r.bad(`unknown kind of event ${tag}`)
  const connection = r.u32()
  const head = {
    seq: r.u64(),
    tid: r.u64(),
    type: r.u16(),
    priority: r.u16(),
    version: r.u16(),
    compat: r.u16(),
  }
  const [frontBytes, both] = [r.u32(), r.blob()]
  const raw = {
    ...head,
    front: both.subarray(0, frontBytes),
    middle: r.blob(),
    data: both.subarray(frontBytes),
  }
  const message = decodeMessage(raw)
  if (E.isLeft(message)) r.bad(`message of type ${raw.type}: ${describeDecodeError(message.left)}`)
  return { _tag: 'MessageReceived', connection, raw, message: E.isRight(message) ? message.right : undefined }
}

const readStep = (r: Reader): StepRecord => {
  const cause = readCause(r)
  const values: [string, Buffer | undefined][] = []
  const notes: Note[] = []
  const witnessed: [string, unknown][] = []
  for (let tag = r.u8(); tag !== TAG.end && !r.failed; tag = r.u8())
    if (tag === TAG.value) values.push([r.string(), r.optional(r.blob)])
    else if (tag === TAG.note) notes.push(readValue(r) as Note)
    else if (tag === TAG.witness) witnessed.push([r.string(), readValue(r)])
    else r.bad(`unknown part of a step ${tag}`)
  const how = OUTCOMES[r.u8()] ?? 'failed'
  const outcome =
    how === 'done' ? { state: r.i32(), writes: r.i32(), messages: r.i32(), timers: r.i32() } : how
  return { cause, values, notes, witnessed, outcome }
}

/** The steps of a block. Errors: what is wrong with its bytes. */
export const readSteps = (block: Buffer): E.Either<string, readonly StepRecord[]> => {
  const r = new Reader(block)
  const steps: StepRecord[] = []
  while (r.remaining > 0 && !r.failed) steps.push(readStep(r))
  return E.mapLeft(describeDecodeError)(r.done(steps))
}
