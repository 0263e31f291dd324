/**
 * Output that grows with the cluster: `osd dump` has 25 MB for 10,000 OSDs, and takes a second. It is made in several steps
 * (monitor/request/answers-due.ts), from the state that the command found. After it has first yielded, the work may read the store
 * only through store/long-range.ts.
 */
import { type Json, jsonPieces } from '../base/json.ts'
import { wireBytes } from '../base/text.ts'
import { afterwards, Job, type Work } from '../base/work.ts'
import type { StoreWork } from '../store/long-range.ts'
import type { CommandReply, ParsedCommand } from './contract.ts'
import { lines, output, structured, wantsJson } from './reply.ts'

/** Units of work after which the rest is left to later steps. */
const AT_ONCE_MAX = 100
const CHARS_PER_WORK = 800
/** Most of the time of a copy goes into getting new memory from the system. */
const BYTES_PER_WORK = 8192
const CHUNK_CHARS = 1 << 15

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

/** Structured output, indented JSON unless another format is asked for; then `end`. Only JSON is formatted in portions. */
export function* longStructured(
  command: ParsedCommand,
  work: StoreWork<Json>,
  end = '',
): StoreWork<CommandReply> {
  const value = yield* work
  const format = command.format === 'plain' ? 'json-pretty' : command.format
  if (format !== 'json' && format !== 'json-pretty') return output(structured(command, value) + end)
  const chunks: Buffer[] = []
  let text = ''
  for (const piece of jsonPieces(value, format === 'json-pretty')) {
    text += piece
    if (text.length < CHUNK_CHARS) continue
    chunks.push(wireBytes(text))
    yield text.length / CHARS_PER_WORK
    text = ''
  }
  return output(yield* joined([...chunks, wireBytes(text + end)]))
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
  return output(lines(wantsJson(command) ? structured(command, yield* json) : yield* plain))
}

/** JSON when the client asked for a format, else the plain text. */
export const longFormatted = (
  command: ParsedCommand,
  json: StoreWork<Json>,
  plain: StoreWork<string>,
): CommandReply => longReply(wantsJson(command) ? longStructured(command, json) : afterwards(plain, output))
