/**
 * The answers that a monitor remembers, in a snapshot. After many writes they are most of its state, and as single objects they
 * would cost more than all steps of a file.
 *
 * Grammar: portion = (u64 version, KeptAnswer)*; see codec/type/kept-answer.ts
 */
import { Table } from '../base/table.ts'
import { invariant } from '../base/assert.ts'
import { Reader } from '../codec/reader.ts'
import { decodeKeptAnswer, encodeKeptAnswer } from '../codec/type/kept-answer.ts'
import { Writer } from '../codec/writer.ts'
import type { AnswerMemory, Remembered } from '../monitor/commit/answer-memory.ts'

export interface PackedAnswers extends Pick<AnswerMemory, 'bytes' | 'storedFrom'> {
  readonly portions: readonly Buffer[]
}

/** A portion takes about a millisecond to make. */
const PORTION_BYTES = 48 << 10
const NOTHING = Buffer.alloc(0)

/** Yields an empty piece of the snapshot after each portion, so that the monitor can go on in between. */
export function* packed({ byId, bytes, storedFrom }: AnswerMemory): Generator<Buffer, PackedAnswers> {
  const portions: Buffer[] = []
  const w = new Writer(2 * PORTION_BYTES)
  for (const answer of byId.values()) {
    w.u64(answer.version)
    encodeKeptAnswer(w, answer)
    if (w.length < PORTION_BYTES) continue
    portions.push(Buffer.from(w.rewind()))
    yield NOTHING
  }
  return { bytes, storedFrom, portions: [...portions, w.done()] }
}

/** Errors: asserts on a portion that is cut short. */
export const unpacked = ({ bytes, storedFrom, portions }: PackedAnswers): AnswerMemory => {
  const byId: (readonly [bigint, Remembered])[] = []
  const versions = new Map<bigint, bigint[]>()
  for (const r of portions.map((portion) => new Reader(portion)))
    while (r.remaining > 0) {
      const [version, answer] = [r.u64(), decodeKeptAnswer(r)]
      invariant(!r.failed, 'the remembered answers of a snapshot are malformed')
      byId.push([answer.id, { ...answer, version }])
      const ids = versions.get(version) ?? []
      versions.set(version, ids)
      ids.push(answer.id)
    }
  return { byId: Table.of(byId), versions: Table.of(versions), bytes, storedFrom }
}
