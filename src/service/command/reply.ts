/** Builders of command replies. */
import { formatJson, type Json, jsonChunks } from '#base/json.ts'
import { keyValueChunks, tableChunks } from '#base/json-table.ts'
import { wireBytes } from '#base/text.ts'
import { htmlChunks, xmlChunks } from '#base/xml.ts'
import type { ERRNO } from '#ceph/errno.ts'
import type {
  CommandReply,
  Output,
  ParsedCommand,
  Request,
  ServiceEffect,
  ServicePendings,
  UpdateResult,
} from '../contract.ts'
import { xmlNames } from './xml-names.ts'

const NO_DATA = Buffer.alloc(0)

/** Builds a success reply with a status text for the user's stderr. */
export const done = (text = ''): CommandReply => ({ code: 0, text, data: NO_DATA })

/** Builds a success reply with output data. */
export const output = (data: Buffer | string, text = ''): CommandReply => ({
  code: 0,
  text,
  data: typeof data === 'string' ? wireBytes(data) : data,
})

/**
 * Builds an error reply from an errno (positive here, negative in the reply) and a message.
 * Differs (output): command replies leave out the incidental text that Ceph's libraries and plugins add, such as `load: jerasure`,
 * `[buffer:2]` and `stoull`.
 * Differs (output): the message of a command is complete and printed once. Some releases of Ceph leave out the PG's name in
 * `osd force-create-pg`, and repeat the message of `osd pool rm`.
 * Differs (output): some failed commands have a descriptive error message where Ceph's is empty, or is only the errno's text.
 */
export const failed = (
  errno: (typeof ERRNO)[keyof typeof ERRNO],
  text: string,
  data: Buffer = NO_DATA,
): CommandReply => ({
  code: -errno,
  text,
  data,
})

export const wantsJson = (command: ParsedCommand): boolean => command.format !== 'plain'

/** Builds a reply with structured output if the client requested a format, otherwise with plain text. */
export const formatted = (command: ParsedCommand, json: () => Json, plain: () => string): CommandReply =>
  wantsJson(command) ? jsonOutput(command, json()) : output(plain())

/** Formats `value` in the requested format, or in `defaultFormat` if none was requested. `root` is the name of the XML root element. */
export const structured = (
  command: ParsedCommand,
  value: Json,
  {
    defaultFormat = 'json',
    root,
  }: { readonly defaultFormat?: 'json' | 'json-pretty'; readonly root?: string } = {},
): string => {
  const format = command.format === 'plain' ? defaultFormat : command.format
  if (format === 'json' || format === 'json-pretty') return formatJson(value, format === 'json-pretty')
  return [...structuredChunks(command, value, root)].join('')
}

/** Formats `value` in the requested format, in chunks; as indented JSON if no format was requested. */
export const structuredChunks = (command: ParsedCommand, value: Json, root?: string): Generator<string> => {
  const { format } = command
  switch (format) {
    case 'plain':
    case 'json':
    case 'json-pretty':
      return jsonChunks(value, format !== 'json')
    case 'xml':
    case 'xml-pretty':
      return xmlChunks(value, xmlNames(command, value, root), format === 'xml-pretty')
    case 'html':
    case 'html-pretty':
      return htmlChunks(value, xmlNames(command, value, root), format === 'html-pretty')
    case 'table':
      return tableChunks(value, xmlNames(command, value, root))
    case 'table-kv':
      return keyValueChunks(value, xmlNames(command, value, root))
  }
}

/** Builds a reply with structured output; indented JSON if no format was requested. */
export const prettyOutput = (command: ParsedCommand, value: Json, root?: string): CommandReply =>
  output(
    structured(command, value, { defaultFormat: 'json-pretty', ...(root === undefined ? {} : { root }) }),
  )

/** Builds a reply with structured output; compact JSON if no format was requested. */
export const jsonOutput = (command: ParsedCommand, value: Json): CommandReply =>
  output(structured(command, value))

/**
 * Normalizes text as Ceph does when it copies a stream into a reply: each line ends with a newline, empty lines are removed.
 *
 * Source: ceph src/common/buffer.cc buffer::list::append(std::istream&).
 */
export const lines = (text: string): string => {
  const full = text.replace(/^\n+/, '').replace(/\n{2,}/g, '\n')
  return full === '' || full.endsWith('\n') ? full : `${full}\n`
}

/** Returns `reply` with its output normalized by `lines`. */
export const streamed = (reply: CommandReply): CommandReply => ({
  ...reply,
  data: Buffer.from(lines(reply.data.toString('latin1')), 'latin1'),
})

export const replyEffect = (request: Request, reply: Output): ServiceEffect =>
  'work' in reply ? { _tag: 'LongReply', request, reply } : { _tag: 'CommandReply', request, reply }

/** Returns the result of an update that changes nothing: `reply` is sent without a proposal. */
export const replied = (request: Request, reply: CommandReply): UpdateResult => ({
  _tag: 'Replied',
  effects: [replyEffect(request, reply)],
})

/** Returns the result of an update that proposes `pendings`; the client gets `reply` after the commit. */
export const prepared = (
  request: Request,
  pendings: Partial<ServicePendings>,
  reply: CommandReply,
  more: { readonly effects?: readonly ServiceEffect[]; readonly afterCommit?: readonly ServiceEffect[] } = {},
): UpdateResult => ({
  _tag: 'Prepared',
  pendings,
  effects: more.effects ?? [],
  afterCommit: [...(more.afterCommit ?? []), replyEffect(request, reply)],
})
