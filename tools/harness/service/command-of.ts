/** Commands as a service receives them, for tests without a monitor. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { findKnownCommand, withArguments } from '#monitor/client/command/registry.ts'
import type { ServiceCommand } from '#service/command/command.ts'
import type { Format } from '#service/command/format.ts'
import type { Command, CommandReply, ParsedCommand } from '#service/contract.ts'

/** A command as clients write it: its prefix, perhaps a format, and its arguments. */
export type CommandJson = Readonly<Record<string, unknown>>

export const parsedCommand = (json: CommandJson, input: Buffer = Buffer.alloc(0)): ParsedCommand => {
  const { prefix, format = 'plain', ...fields } = json
  return {
    prefix: String(prefix),
    fields: new Map(Object.entries(fields)),
    format: format as Format,
    input,
    text: JSON.stringify(json),
  }
}

/** The command with its arguments and its handler, or what is wrong with the arguments. */
export const commandOf = (
  json: CommandJson,
  input?: Buffer,
  release: number = RELEASE.pacific,
): E.Either<CommandReply, { readonly known: ServiceCommand; readonly command: Command }> => {
  const parsed = parsedCommand(json, input)
  const known = findKnownCommand(parsed, release)
  assert.ok(known?.service !== undefined, `no service answers ${parsed.prefix}`)
  return E.map((command: Command) => ({ known, command }))(withArguments(known, parsed))
}

/** `commandOf` for valid arguments. */
export const goodCommand = (
  json: CommandJson,
  release?: number,
): { readonly known: ServiceCommand; readonly command: Command } => {
  const found = commandOf(json, undefined, release)
  assert.ok(E.isRight(found), `bad arguments in ${JSON.stringify(json)}`)
  return found.right
}
