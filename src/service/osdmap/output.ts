/** Command outputs with the same line breaks as Ceph's. */
import type { Json } from '#base/json.ts'
import { formatted, jsonOutput, lines, output, structured, wantsJson } from '../command/reply.ts'
import type { Command, CommandReply } from '../contract.ts'

/** Replies with JSON or plain text, without empty lines and with a final newline. */
export const linesOutput = (command: Command, json: () => Json, plain: () => string): CommandReply =>
  output(lines(wantsJson(command) ? structured(command, json()) : plain()))

/** Replies with JSON or plain text. Only the plain text loses its empty lines and gets a final newline. */
export const linesOrJson = (command: Command, json: () => Json, plain: () => string): CommandReply =>
  wantsJson(command) ? jsonOutput(command, json()) : output(lines(plain()))

/** Replies with JSON followed by `suffix`, or with the plain text unchanged. */
export const formatWithSuffix = (
  command: Command,
  json: () => Json,
  plain: () => string,
  suffix: string,
): CommandReply => output(wantsJson(command) ? structured(command, json()) + suffix : plain())

/** Replies with structured output followed by `suffix`. The plain format gives indented JSON. */
export const alwaysJson = (command: Command, value: Json, suffix = ''): CommandReply =>
  output(structured(command, value, { defaultFormat: 'json-pretty' }) + suffix)

/** Replies with a list of names: a JSON array, or one name per line. */
export const namesOutput = (command: Command, names: readonly string[]): CommandReply =>
  formatted(
    command,
    () => names,
    () => names.map((name) => `${name}\n`).join(''),
  )
