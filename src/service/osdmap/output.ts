/** Command outputs with the same line breaks as Ceph's. */
import type { Json } from '../../base/json.ts'
import type { Command, CommandReply } from '../contract.ts'
import { formatted, jsonOutput, lines, output, structured, wantsJson } from '../reply.ts'

/** JSON or plain text, both passed through `lines`. */
export const linesOutput = (command: Command, json: () => Json, plain: () => string): CommandReply =>
  output(lines(wantsJson(command) ? structured(command, json()) : plain()))

/** JSON unchanged, or plain text passed through `lines`. */
export const linesOrJson = (command: Command, json: () => Json, plain: () => string): CommandReply =>
  wantsJson(command) ? jsonOutput(command, json()) : output(lines(plain()))

/** JSON followed by `end`, or plain text unchanged. */
export const formattedWithEnd = (
  command: Command,
  json: () => Json,
  plain: () => string,
  end: string,
): CommandReply => output(wantsJson(command) ? structured(command, json()) + end : plain())

/** Structured output even for the plain format, for which it is indented JSON; then `end`. */
export const alwaysJson = (command: Command, value: Json, end = ''): CommandReply =>
  output(structured(command, value, { defaultFormat: 'json-pretty' }) + end)

/** Names, one per line. */
export const namesOutput = (command: Command, names: readonly string[]): CommandReply =>
  formatted(
    command,
    () => names,
    () => names.map((name) => `${name}\n`).join(''),
  )
