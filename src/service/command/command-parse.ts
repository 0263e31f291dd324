/**
 * Parses and validates the JSON of a command.
 *
 * Limits: COMMAND_BYTES_MAX of JSON (large input is sent separately, as data). JSON nested deeper than COMMAND_DEPTH_MAX is
 * refused before it is parsed, because it would overflow the stack of a recursive parser.
 * Errors: Ceph's replies for text that is not JSON, is not an object, has a missing or empty prefix, or has a value that no
 *         argument can have: null, an object, a list of different types.
 * Source: ceph src/common/cmdparse.cc cmdmap_from_json; src/mon/Monitor.cc Monitor::handle_command.
 * Differs (safe): a command whose prefix or format is not text is refused; Ceph 16.2.15 aborts.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { readJson } from '#base/loose-json.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { CommandReply, ParsedCommand } from '../contract.ts'
import { structuredFormat } from './format.ts'
import { failed } from './reply.ts'

const COMMAND_BYTES_MAX = 1024 * 1024
const COMMAND_DEPTH_MAX = 64

const JsonObject = t.UnknownRecord

/** Returns the maximum nesting depth of brackets outside strings. */
const jsonDepth = (text: string): number => {
  let depth = 0
  let deepest = 0
  let inString = false
  for (let i = 0; i < text.length; i++) {
    const c = text[i]
    if (inString) {
      if (c === '\\') i++
      else if (c === '"') inString = false
    } else if (c === '"') inString = true
    else if (c === '{' || c === '[') deepest = Math.max(deepest, ++depth)
    else if (c === '}' || c === ']') depth--
  }
  return deepest
}

const parseJson = (text: string): E.Either<CommandReply, unknown> => {
  if (text.length > COMMAND_BYTES_MAX)
    return E.left(failed(ERRNO.EINVAL, `command of ${text.length} characters exceeds ${COMMAND_BYTES_MAX}`))
  if (jsonDepth(text) > COMMAND_DEPTH_MAX)
    return E.left(failed(ERRNO.EINVAL, `command JSON is nested deeper than ${COMMAND_DEPTH_MAX}`))
  return E.mapLeft(() => failed(ERRNO.EINVAL, 'unparseable JSON ' + text))(readJson(text))
}

/** Returns the error message for a JSON value that is not a valid argument; undefined for a valid value. */
const valueProblem = (value: unknown): string | undefined => {
  if (!Array.isArray(value)) return typeof value === 'object' ? 'JSON array/object not allowed ' : undefined
  const types = new Set(value.map((item) => typeof item))
  if (types.size > 1) return "Can't handle arrays of multiple types"
  return types.size === 0 || types.has('string') || types.has('number')
    ? undefined
    : "Can't handle arrays of types other than int, string, or double"
}

/** Parses a command whose JSON text is split into `chunks`; `input` is the data sent with it. */
export const parseCommand = (
  chunks: readonly string[],
  input: Buffer,
): E.Either<CommandReply, ParsedCommand> => {
  if (chunks.length === 0) return E.left(failed(ERRNO.EINVAL, 'no command specified'))
  const text = chunks.join('')
  const json = parseJson(text)
  if (E.isLeft(json)) return json
  const object = JsonObject.decode(json.right)
  if (E.isLeft(object) || Array.isArray(json.right))
    return E.left(failed(ERRNO.EINVAL, `not JSON object ${text}`))
  for (const value of Object.values(object.right)) {
    const problem = valueProblem(value)
    if (problem !== undefined)
      return E.left(failed(ERRNO.EINVAL, problem.endsWith(' ') ? problem + text : problem))
  }
  const { prefix, format, ...fields } = object.right
  if (typeof prefix !== 'string') return E.left(failed(ERRNO.EINVAL, 'command prefix not found'))
  if (prefix === '') return E.left(failed(ERRNO.EINVAL, 'command prefix must not be empty'))
  if (!/[^\s,;=]/.test(prefix)) return E.left(failed(ERRNO.EINVAL, 'command requires a prefix to be valid'))
  if (format !== undefined && typeof format !== 'string')
    return E.left(failed(ERRNO.EINVAL, "bad or missing field 'format'"))
  return E.right({
    prefix,
    fields: new Map(Object.entries(fields)),
    // As in Ceph, an unknown format falls back to plain text.
    format: structuredFormat(format ?? '') ?? 'plain',
    ...(format === undefined ? {} : { formatName: format }),
    input,
    text,
  })
}
