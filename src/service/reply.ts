/** Builders of command replies. */
import { formatJson, type Json, jsonChunks } from '../base/json.ts'
import { keyValueChunks, tableChunks } from '../base/json-table.ts'
import { wireBytes } from '../base/text.ts'
import { htmlChunks, xmlChunks } from '../base/xml.ts'
import type {
  CommandReply,
  Output,
  ParsedCommand,
  Request,
  ServiceEffect,
  ServicePendings,
  UpdateResult,
} from './contract.ts'
import type { ERRNO } from './errno.ts'
import { xmlNames } from './xml-names.ts'

const NO_DATA = Buffer.alloc(0)

/** Success with a text for the user's stderr. */
export const done = (text = ''): CommandReply => ({ code: 0, text, data: NO_DATA })

/** Success with output. */
export const output = (data: Buffer | string, text = ''): CommandReply => ({
  code: 0,
  text,
  data: typeof data === 'string' ? wireBytes(data) : data,
})

/**
 * Failure: an errno (positive here, negative in the reply) and an error message.
 * Differs (output): command replies leave out the incidental text that Ceph's libraries and plugins add, such as `load: jerasure`,
 * `[buffer:2]` and `stoull`.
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

/** JSON when the client asked for a format, else the plain text. */
export const formatted = (command: ParsedCommand, json: () => Json, plain: () => string): CommandReply =>
  wantsJson(command) ? jsonOutput(command, json()) : output(plain())

/** `value` in the requested format, or in `defaultFormat` when none was requested. `root` is the name of the XML root element. */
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

/** The text of `structured` in chunks; indented JSON when no format was requested. */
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

/** Structured output; indented JSON when no format was requested. */
export const prettyOutput = (command: ParsedCommand, value: Json, root?: string): CommandReply =>
  output(
    structured(command, value, { defaultFormat: 'json-pretty', ...(root === undefined ? {} : { root }) }),
  )

/** Structured output; compact JSON when no format was requested. */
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

/** `reply` with its output passed through `lines`. */
export const streamed = (reply: CommandReply): CommandReply => ({
  ...reply,
  data: Buffer.from(lines(reply.data.toString('latin1')), 'latin1'),
})

export const replyEffect = (request: Request, reply: Output): ServiceEffect =>
  'work' in reply ? { _tag: 'LongReply', request, reply } : { _tag: 'CommandReply', request, reply }

/** An update that turns out to change nothing. */
export const replied = (request: Request, reply: CommandReply): UpdateResult => ({
  _tag: 'Replied',
  effects: [replyEffect(request, reply)],
})

/** An update that is proposed; the client gets `reply` once it is committed. */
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
