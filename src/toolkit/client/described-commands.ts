/** The commands that a running cluster describes, which include those of the manager's modules; see service/command/command-descriptions.ts. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import type { MonSession } from './mon-session.ts'

export type DescribedCommand = Pick<MonCommand, 'signature' | 'help'>

const Part = t.union([t.string, t.record(t.string, t.union([t.string, t.boolean, t.number]))])
const Descriptions = t.record(t.string, t.type({ sig: t.array(Part), help: t.string }))

const printPart = (part: t.TypeOf<typeof Part>): string =>
  typeof part === 'string'
    ? part
    : Object.entries(part)
        // Every parameter may be given by position, whatever the monitor's release.
        .filter(([key]) => key !== 'positional')
        .map(([key, value]) => `${key}=${key === 'req' ? String(value).toLowerCase() : String(value)}`)
        .join(',')

/** Decodes the reply to `get_command_descriptions`; undefined if it is malformed. */
export const decodeDescriptions = (data: Buffer): readonly DescribedCommand[] | undefined => {
  const json = decodeJson(Descriptions, data)
  return (
    json && Object.values(json).map(({ sig, help }) => ({ signature: sig.map(printPart).join(' '), help }))
  )
}

/** Errors: a message for the user. */
export const fetchCommands = async (
  session: MonSession,
): Promise<E.Either<string, readonly DescribedCommand[]>> =>
  E.flatMap(await session.command({ prefix: 'get_command_descriptions' }), ({ code, text, data }) =>
    E.fromNullable(`get_command_descriptions: ${code < 0 ? text : 'the reply cannot be decoded'}`)(
      decodeDescriptions(data),
    ),
  )
