/**
 * Builds output that grows with the cluster: `osd dump` is 25 MB for 10,000 OSDs, and takes a second. Such output is built by a background
 * job (monitor/client/request/job.ts) from the state at the time of the command. The job may read the store only through ceph/store/long-range.ts.
 *
 * Limits: structured output has at most OUTPUT_BYTES_MAX.
 * Differs (safe): Structured output of more than 120 MiB, such as `report` of 10,000 OSDs in the format `table`, is refused with
 *          `EFBIG`.
 */
import type { Json } from '#base/json.ts'
import { wireBytes } from '#base/text.ts'
import { mapWorkResult, type Work } from '#base/work.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import type { CommandReply, LongReply, Output, ParsedCommand } from '../contract.ts'
import { failed, lines, output, structuredChunks, wantsJson } from './reply.ts'

const CHUNK_CHARS = 1 << 15
/** The output size limit. Above UNSENT_BYTES_MAX of io/net/limit.ts, a client would lose its connection and resend the command forever. */
export const OUTPUT_BYTES_MAX = 120 << 20

export const longReply = (work: StoreWork<CommandReply>): LongReply => ({ work })

export function* completeReply(reply: Output): StoreWork<CommandReply> {
  return 'work' in reply ? yield* reply.work : reply
}

/** Formats the result of `work`, followed by `end`: as indented JSON unless the command requests another format. */
export function* longStructured(
  command: ParsedCommand,
  work: StoreWork<Json>,
  end = '',
): StoreWork<CommandReply> {
  return yield* joinOutput(command, structuredChunks(command, yield* work), end)
}

/** Formats `value` in the requested structured format, with line ends normalized as by `lines`. */
export const streamedOutput = (command: ParsedCommand, value: Json): Work<CommandReply> =>
  joinOutput(command, lineChunks(structuredChunks(command, value)))

/** Adds a status text (for the user's stderr) to the reply that `work` produces, unless the reply is an error. */
export const withText = (work: StoreWork<CommandReply>, text: string): StoreWork<CommandReply> =>
  mapWorkResult(work, (reply) => (reply.code === 0 ? { ...reply, text } : reply))

/** Joins `fragments` and `end` into a reply; returns an error reply if the output exceeds OUTPUT_BYTES_MAX. */
export function* joinOutput(
  command: ParsedCommand,
  fragments: Iterable<string>,
  end = '',
): Work<CommandReply> {
  const chunks: Buffer[] = []
  let [text, bytes] = ['', 0]
  for (const fragment of fragments) {
    text += fragment
    yield 1
    if (text.length < CHUNK_CHARS) continue
    const chunk = wireBytes(text)
    chunks.push(chunk)
    bytes += chunk.length
    text = ''
    if (bytes > OUTPUT_BYTES_MAX) return outputTooLongError(command)
  }
  return output(Buffer.concat([...chunks, wireBytes(text + end)]))
}

const outputTooLongError = ({ prefix, format }: ParsedCommand): CommandReply =>
  failed(
    ERRNO.EFBIG,
    `the output of '${prefix}' in the format ${format} has more than ${OUTPUT_BYTES_MAX >> 20} MiB: ${format === 'json' ? 'ask for a part of it' : 'use the format json'}`,
  )

/** Normalizes line ends like `lines`, for a text in chunks. */
function* lineChunks(fragments: Iterable<string>): Generator<string> {
  let isLineOpen = false
  for (const fragment of fragments) {
    const rest: string = (isLineOpen ? fragment : fragment.replace(/^\n+/, '')).replace(/\n{2,}/g, '\n')
    if (rest !== '') isLineOpen = !rest.endsWith('\n')
    yield rest
  }
  if (isLineOpen) yield '\n'
}

/** Builds a long reply in JSON or plain text, with line ends normalized as by `lines`. Only the work for the requested format is done. */
export const longLines = (
  command: ParsedCommand,
  json: StoreWork<Json>,
  plain: StoreWork<string>,
): LongReply => longReply(linesOf(command, json, plain))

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

/** Builds a long reply: structured output if the client requested a format, otherwise plain text. */
export const longFormatted = (
  command: ParsedCommand,
  json: StoreWork<Json>,
  plain: StoreWork<string>,
  text = '',
): LongReply =>
  longReply(withText(wantsJson(command) ? longStructured(command, json) : mapWorkResult(plain, output), text))
