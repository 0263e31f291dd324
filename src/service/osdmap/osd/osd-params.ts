/**
 * The parameters in the input of `osd new -i`: a JSON object of strings, or `name=value` tokens whose value is optional.
 *
 * Errors: -EINVAL for any other input; for invalid JSON, the message has the position of the syntax error.
 * Source: ceph src/common/str_map.cc get_json_str_map, get_str_map; src/mon/OSDMonitor.cc prepare_command_osd_new.
 * Differs (refuses): `osd new` refuses input with an unknown name and no `cephx_secret`. From damaged JSON, a keyring or a blank
 * file, Ceph creates an OSD without a key.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { readJson } from '#base/loose-json.ts'
import { fileText } from '#base/text.ts'
import { ERRNO } from '#ceph/errno.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'

const Params = t.record(t.string, t.string)
export type OsdParams = t.TypeOf<typeof Params>

const KNOWN_PARAMS: readonly string[] = [
  'cephx_secret',
  'cephx_lockbox_secret',
  'dmcrypt_key',
  'crush_device_class',
]
const NAME_CHARS_MAX = 40

const malformedInputError = (text: string): E.Either<CommandReply, never> =>
  E.left(failed(ERRNO.EINVAL, `unrecognized or malformed JSON input${text}`))

export const readOsdParams = (input: Buffer): E.Either<CommandReply, OsdParams> => {
  if (input.length === 0) return E.right({})
  const text = fileText(input)
  const firstChar = text.trimStart().charAt(0)
  if (firstChar === '') return malformedInputError(': it is blank')
  const params =
    firstChar === '{' || firstChar === '[' ? jsonParams(text) : E.right(parseKeyValueTokens(text))
  if (E.isLeft(params) || params.right['cephx_secret'] !== undefined) return params
  const unknownName = Object.keys(params.right).find((name) => !KNOWN_PARAMS.includes(name))
  return unknownName === undefined
    ? params
    : malformedInputError(`: ${printableName(unknownName)} is not one of ${KNOWN_PARAMS.join(', ')}`)
}

// Quotes a name for the error reply. Text that cannot be a name is not echoed, because it may be a misplaced secret.
const printableName = (name: string): string =>
  name.length <= NAME_CHARS_MAX && /^[a-z_]+$/.test(name) ? `'${name}'` : 'a parameter name'

const jsonParams = (text: string): E.Either<CommandReply, OsdParams> => {
  const json = readJson(text)
  if (E.isLeft(json)) {
    const { line, column, what } = json.left
    return malformedInputError(`: ${what} in line ${line} at position ${column}`)
  }
  return Params.is(json.right) && !Array.isArray(json.right) ? E.right(json.right) : malformedInputError('')
}

const parseKeyValueTokens = (text: string): OsdParams =>
  Object.fromEntries(
    text
      .split(/[\t\r\n ]+/)
      .filter((token) => token !== '')
      .map((token) => {
        const [name = '', ...value] = token.split('=')
        return [name, value.join('=')] as const
      }),
  )
