/**
 * Encodes a command's JSON for the manager. The manager runs forwarded commands without checking capabilities again, and its JSON parser
 * reads `\u0170` as `p`. So it gets only the arguments whose capabilities were checked here, in an unambiguous encoding.
 *
 * Differs (output): Ceph forwards the JSON of a command to the manager unchanged, as its monitor and its manager have the same
 *          parser; this monitor encodes the checked arguments anew.
 * Source:  ceph src/mgr/DaemonServer.cc DaemonServer::_allowed_command; src/common/cmdparse.cc cmdmap_from_json.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { invariant } from '#base/assert.ts'
import { strictJson } from '#base/loose-json.ts'
import type { ParsedCommand } from '#service/contract.ts'

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g

// The manager treats 1.0 and 1 as different types, so numbers keep their spelling: they become strings that begin with `n`,
// while all other strings begin with `s`.
const markNumbers = (json: string): string =>
  json.replace(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? `"s${token.slice(1)}` : `"n${token}"`))

const unmarkNumbers = (json: string): string =>
  json.replace(STRING_OR_NUMBER, (token) =>
    token.startsWith('"n') ? token.slice('"n'.length, -1) : `"${token.slice('"s'.length)}`,
  )

// Matches a lone surrogate as JSON.stringify escapes it. Any preceding backslashes come in pairs.
const ESCAPED_LONE_SURROGATE = /(?<!\\)((?:\\\\)*)\\ud[89a-f][0-9a-f]{2}/g
const REPLACEMENT = '$1\u{fffd}'

/** The JSON text of `command`, with only its prefix, its format and its remaining arguments. */
export const authorizedJson = ({ text, fields }: ParsedCommand): string => {
  const json = strictJson(text)
  invariant(E.isRight(json), 'a parsed command is not JSON')
  const markedFields = t.UnknownRecord.decode(JSON.parse(markNumbers(json.right)))
  invariant(E.isRight(markedFields), 'a parsed command is not a JSON object')
  const authorized = Object.entries(markedFields.right).filter(([marked]) => {
    const name = marked.slice(1)
    return name === 'prefix' || name === 'format' || fields.has(name)
  })
  return unmarkNumbers(JSON.stringify(Object.fromEntries(authorized))).replace(
    ESCAPED_LONE_SURROGATE,
    REPLACEMENT,
  )
}
