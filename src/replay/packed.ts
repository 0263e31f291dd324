/**
 * The parts of a snapshot that are large in a busy monitor: the answers that it remembers after many writes, and its lines for the
 * audit log after many reads. As single objects they would cost more than all steps of a file.
 *
 * Grammar: a portion of answers = (u64 version, KeptAnswer)*; see codec/type/kept-answer.ts
 *          a portion of lines   = LogEntry*; see codec/type/log-entry.ts
 */
import { invariant } from '../base/assert.ts'
import { EMPTY_FIFO, type Fifo, itemsOf, pushed } from '../base/fifo.ts'
import { Table } from '../base/table.ts'
import { Reader } from '../codec/reader.ts'
import { decodeKeptAnswer, encodeKeptAnswer } from '../codec/type/kept-answer.ts'
import { decodeLogEntry, encodeLogEntry, type LogEntry } from '../codec/type/log-entry.ts'
import { Writer } from '../codec/writer.ts'
import type { AnswerMemory, Remembered } from '../monitor/commit/answer-memory.ts'

export type Portions = readonly Buffer[]

export interface PackedAnswers extends Pick<AnswerMemory, 'bytes' | 'storedFrom'> {
  readonly portions: Portions
  /** Older recordings lack them. */
  readonly ticks?: readonly bigint[]
}

/** A portion takes about a millisecond to make. */
const PORTION_BYTES = 48 << 10
const NOTHING = Buffer.alloc(0)

/** Yields an empty piece of the snapshot after each portion, so that the monitor can go on in between. */
function* portionsOf<A>(
  items: Iterable<A>,
  encode: (w: Writer, item: A) => void,
): Generator<Buffer, Portions> {
  const portions: Buffer[] = []
  const w = new Writer(2 * PORTION_BYTES)
  for (const item of items) {
    encode(w, item)
    if (w.length < PORTION_BYTES) continue
    portions.push(Buffer.from(w.rewind()))
    yield NOTHING
  }
  return [...portions, w.done()]
}

/** Errors: asserts on a portion that is cut short. */
function* itemsIn<A>(portions: Portions, decode: (r: Reader) => A): Generator<A> {
  for (const r of portions.map((portion) => new Reader(portion)))
    while (r.remaining > 0) {
      const item = decode(r)
      invariant(!r.failed, 'the remembered answers or the log lines of a snapshot are malformed')
      yield item
    }
}

export function* packAnswers({
  byId,
  bytes,
  storedFrom,
  ticks,
}: AnswerMemory): Generator<Buffer, PackedAnswers> {
  const portions = yield* portionsOf(byId.values(), (w, answer) => {
    w.u64(answer.version)
    encodeKeptAnswer(w, answer)
  })
  return { bytes, storedFrom, portions, ticks: itemsOf(ticks) }
}

export const unpackAnswers = ({ bytes, storedFrom, portions, ticks = [] }: PackedAnswers): AnswerMemory => {
  const byId: (readonly [bigint, Remembered])[] = []
  const versions = new Map<bigint, bigint[]>()
  for (const [version, answer] of itemsIn(portions, (r) => [r.u64(), decodeKeptAnswer(r)] as const)) {
    byId.push([answer.id, { ...answer, version }])
    const ids = versions.get(version) ?? []
    versions.set(version, ids)
    ids.push(answer.id)
  }
  return {
    byId: Table.of(byId),
    versions: Table.of(versions),
    bytes,
    storedFrom,
    ticks: ticks.reduce<Fifo<bigint>>(pushed, EMPTY_FIFO),
  }
}

export const packLog = (queue: Fifo<LogEntry>): Generator<Buffer, Portions> =>
  portionsOf(itemsOf(queue), encodeLogEntry)

export const unpackLog = (portions: Portions): Fifo<LogEntry> =>
  [...itemsIn(portions, decodeLogEntry)].reduce<Fifo<LogEntry>>(pushed, EMPTY_FIFO)
