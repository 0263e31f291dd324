/**
 * Output that grows with the cluster: `osd dump` has 25 MB for 10,000 OSDs, and takes a second. It is made in several steps
 * (monitor/request/answers-due.ts), from the state that the command found. After it has first yielded, the work may read the store
 * only through store/long-range.ts.
 *
 * Limits: structured output has at most OUTPUT_BYTES_MAX.
 * Differs (safe): Structured output of more than 120 MiB, such as `report` of 10,000 OSDs in the format `table`, is refused with
 *          `EFBIG`.
 */
import type { Json } from '../base/json.ts'
import { wireBytes } from '../base/text.ts'
import { afterwards, Job, type Work } from '../base/work.ts'
import type { StoreWork } from '../store/long-range.ts'
import type { CommandReply, ParsedCommand } from './contract.ts'
import { ERRNO } from './errno.ts'
import { failed, lines, output, structuredPieces, wantsJson } from './reply.ts'

/** Units of work after which the rest is left to later steps. */
const AT_ONCE_MAX = 100
const CHARS_PER_WORK = 800
/** Most of the time of a copy goes into getting new memory from the system. */
const BYTES_PER_WORK = 8192
const PIECES_PER_WORK = 32
const CHUNK_CHARS = 1 << 15
/** With more than UNSENT_BYTES_MAX of net/limit.ts a client would lose its connection, and ask again for ever. */
export const OUTPUT_BYTES_MAX = 120 << 20

export const longReply = (work: StoreWork<CommandReply>): CommandReply => {
  const job = new Job(work)
  job.advance(AT_ONCE_MAX)
  if (job.isDone) return job.result()
  return {
    job,
    get code() {
      return job.result().code
    },
    get text() {
      return job.result().text
    },
    get data() {
      return job.result().data
    },
  }
}

/** The rest of the work for a reply that may be a long one itself. */
export function* completed(reply: CommandReply): StoreWork<CommandReply> {
  const { job } = reply
  if (job === undefined) return reply
  while (!job.isDone) yield (store) => job.advance(1, store)
  return job.result()
}

/** Structured output, indented JSON unless another format is asked for; then `end`. */
export function* longStructured(
  command: ParsedCommand,
  work: StoreWork<Json>,
  end = '',
): StoreWork<CommandReply> {
  return yield* outputOf(command, structuredPieces(command, yield* work), end)
}

/** The same, passed through `lines`. */
export const streamedOutput = (command: ParsedCommand, value: Json): Work<CommandReply> =>
  outputOf(command, linePieces(structuredPieces(command, value)))

/**
 * Structured output of `count` values that are secret. A replay has only stand-ins for them, which are printed with another length,
 * so the portions depend only on the `bytes` that the values have in the store.
 */
export function* secretOutput(
  command: ParsedCommand,
  value: Json,
  { count, bytes, end }: { readonly count: number; readonly bytes: number; readonly end: string },
): Work<CommandReply> {
  const units = bytes / Math.max(1, count) / CHARS_PER_WORK + 1 / PIECES_PER_WORK
  const text = new LongText()
  for (const piece of structuredPieces(command, value)) {
    text.add(piece)
    if (text.bytes > OUTPUT_BYTES_MAX) return tooLong(command)
    yield units
  }
  return output(Buffer.concat(text.chunks(end)))
}

/** `reply` with a text for the user's stderr, unless it has failed. */
export const withText = (work: StoreWork<CommandReply>, text: string): StoreWork<CommandReply> =>
  afterwards(work, (reply) => (reply.code === 0 ? { ...reply, text } : reply))

/** Text that comes in small pieces, kept as bytes. */
class LongText {
  /** Of the complete chunks. */
  bytes = 0
  private readonly complete: Buffer[] = []
  private text = ''

  /** Whether the piece has completed a chunk. */
  add(piece: string): boolean {
    this.text += piece
    if (this.text.length < CHUNK_CHARS) return false
    const chunk = wireBytes(this.text)
    this.complete.push(chunk)
    this.bytes += chunk.length
    this.text = ''
    return true
  }

  chunks(end: string): readonly Buffer[] {
    return [...this.complete, wireBytes(this.text + end)]
  }
}

/** The output that consists of `pieces` and `end`. */
export function* outputOf(command: ParsedCommand, pieces: Iterable<string>, end = ''): Work<CommandReply> {
  const text = new LongText()
  let units = 0
  for (const piece of pieces) {
    units += piece.length / CHARS_PER_WORK + 1 / PIECES_PER_WORK
    if (!text.add(piece)) continue
    if (text.bytes > OUTPUT_BYTES_MAX) return tooLong(command)
    yield units
    units = 0
  }
  return output(yield* joined(text.chunks(end)))
}

const tooLong = ({ prefix, format }: ParsedCommand): CommandReply =>
  failed(
    ERRNO.EFBIG,
    `the output of '${prefix}' in the format ${format} has more than ${OUTPUT_BYTES_MAX >> 20} MiB: ${format === 'json' ? 'ask for a part of it' : 'use the format json'}`,
  )

/** As `lines`, for a text in pieces. */
function* linePieces(pieces: Iterable<string>): Generator<string> {
  let isLineOpen = false
  for (const piece of pieces) {
    const rest: string = (isLineOpen ? piece : piece.replace(/^\n+/, '')).replace(/\n{2,}/g, '\n')
    if (rest !== '') isLineOpen = !rest.endsWith('\n')
    yield rest
  }
  if (isLineOpen) yield '\n'
}

function* joined(chunks: readonly Buffer[]): Work<Buffer> {
  const all = Buffer.allocUnsafe(chunks.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const chunk of chunks) {
    at += chunk.copy(all, at)
    yield chunk.length / BYTES_PER_WORK
  }
  return all
}

/** JSON or plain text, both passed through `lines`. Only the work for the format that is asked for is done. */
export const longLines = (
  command: ParsedCommand,
  json: StoreWork<Json>,
  plain: StoreWork<string>,
): CommandReply => longReply(linesOf(command, json, plain))

function* linesOf(
  command: ParsedCommand,
  json: StoreWork<Json>,
  plain: StoreWork<string>,
): StoreWork<CommandReply> {
  if (command.format === 'json') return yield* longStructured(command, json, '\n')
  if (command.format === 'json-pretty') return yield* longStructured(command, json)
  if (command.format === 'plain') return output(lines(yield* plain))
  return yield* streamedOutput(command, yield* json)
}

/** JSON when the client asked for a format, else the plain text. */
export const longFormatted = (
  command: ParsedCommand,
  json: StoreWork<Json>,
  plain: StoreWork<string>,
  text = '',
): CommandReply =>
  longReply(withText(wantsJson(command) ? longStructured(command, json) : afterwards(plain, output), text))
