/**
 * Converts a command line to the JSON that monitors accept: `osd pool create rbd 8` becomes
 * `{"prefix": "osd pool create", "pool": "rbd", "pg_num": 8}`.
 *
 * Source: ceph src/pybind/ceph_argparse.py validate_command; only commands whose prefix matches are tried.
 */
import * as E from 'fp-ts/lib/Either.js'
import { splitArgument } from '#ceph/config/split-argument.ts'
import { parseSignature, type Parameter } from './command-signature.ts'

// Source: ceph src/pybind/ceph_argparse.py CephBool.valid.
const BOOLEAN = /^(true|false|1|0)$/i
const TRUE = /^(true|1)$/i

export type CommandJson = Readonly<Record<string, unknown>>

/**
 * Converts `words` to JSON, using the first signature in `commands` that matches; longer prefixes are tried first. Errors: a message for
 * the user.
 */
export const commandOfArgv = (
  commands: readonly string[],
  words: readonly string[],
): E.Either<string, CommandJson> => {
  const signatures = commands.map(parseSignature)
  const startsWithPrefix = (prefix: string): boolean =>
    prefix.split(' ').every((word, i) => words[i] === word)
  const candidates = signatures
    .filter(({ prefix }) => startsWithPrefix(prefix))
    .sort((a, b) => b.prefix.split(' ').length - a.prefix.split(' ').length)
  if (candidates.length === 0) return E.left(`no command starts with: ${words.join(' ')}`)
  const attempts = candidates.map(({ prefix, parameters }) =>
    E.map((args: CommandJson): CommandJson => ({ prefix, ...args }))(
      bindArguments(parameters, words.slice(prefix.split(' ').length)),
    ),
  )
  return attempts.find(E.isRight) ?? attempts[0] ?? E.left('no such command')
}

/** Returns the usage of the commands that begin with `words`: one line of syntax and one line of help per command. */
export const commandUsage = (
  commands: readonly { readonly signature: string; readonly help: string }[],
  words: readonly string[],
): string =>
  commands
    .map(({ signature, help }) => ({ signature: parseSignature(signature), help }))
    .filter(({ signature }) => signature.prefix.startsWith(words.join(' ')))
    .map(({ signature, help }) => `${signature.parts.map(partUsage).join(' ')}\n    ${help}\n`)
    .join('')

const partUsage = (part: string | Parameter): string => {
  if (typeof part === 'string') return part
  const name = part.get('name') ?? ''
  const isFlag = part.get('type') === 'CephBool'
  const value = isFlag ? `--${name.replaceAll('_', '-')}` : `<${part.get('strings') ?? name}>`
  const syntax = part.has('n') ? `${value}...` : value
  return isFlag || part.get('req') === 'false' ? `[${syntax}]` : syntax
}

/** The result of `takeNamedArgument` for a value that the parameter does not accept. */
const INVALID = Symbol('invalid')

const bindArguments = (
  parameters: readonly Parameter[],
  words: readonly string[],
): E.Either<string, CommandJson> => {
  const args: Record<string, unknown> = {}
  const rest = [...words]
  for (const parameter of parameters) {
    const name = parameter.get('name') ?? ''
    const namedValue = takeNamedArgument(parameter, rest)
    if (namedValue === INVALID) return E.left(`invalid value for ${name}`)
    if (namedValue !== undefined) args[name] = namedValue
  }
  let firstError: string | undefined
  for (const parameter of parameters) {
    const name = parameter.get('name') ?? ''
    if (name in args || parameter.get('positional') === 'false') continue
    const isList = parameter.has('n')
    const isRequired = (parameter.get('req') ?? 'true') === 'true'
    // An optional boolean must be named, so that a stray `1` never means --force.
    if (parameter.get('type') === 'CephBool' && !(isRequired && BOOLEAN.test(rest[0] ?? ''))) continue
    const values = rest.slice(0, isList ? undefined : 1).map((word) => parseArgumentValue(parameter, word))
    if (values.length === 0 && isRequired) return E.left(`missing required parameter ${name}`)
    if (values.includes(undefined)) {
      firstError ??= `invalid value for ${name}`
      if (isRequired) return E.left(firstError)
    }
    // An argument that is not valid for an optional parameter is left for the next parameter.
    if (values.includes(undefined) || values.length === 0) continue
    rest.splice(0, values.length)
    args[name] = isList ? values : values[0]
  }
  return rest.length === 0 ? E.right(args) : E.left(firstError ?? `unused: ${rest.join(' ')}`)
}

// Parses `--name value`, `--name=value`, or `--name` alone for a boolean, and removes it from `rest`.
const takeNamedArgument = (parameter: Parameter, rest: string[]): unknown => {
  const option = `--${parameter.get('name') ?? ''}`
  const at = rest.findIndex((word) => splitArgument(word).name === option)
  const word = rest[at]
  if (word === undefined) return undefined
  const { inline } = splitArgument(word)
  if (parameter.get('type') === 'CephBool') {
    // An argument with a value that is not a boolean stays in `rest`, so that the command is rejected.
    if (inline !== undefined && !BOOLEAN.test(inline)) return undefined
    rest.splice(at, 1)
    return inline === undefined || TRUE.test(inline)
  }
  const value = parseArgumentValue(parameter, inline ?? rest[at + 1] ?? '')
  rest.splice(at, inline === undefined ? 2 : 1)
  if (value === undefined) return INVALID
  return parameter.has('n') ? [value] : value
}

// Converts an argument to the parameter's type; returns undefined if the argument is not valid for the parameter.
const parseArgumentValue = (parameter: Parameter, word: string): unknown => {
  switch (parameter.get('type') ?? '') {
    case 'CephBool':
      return TRUE.test(word)
    case 'CephInt':
      return /^[+-]?\d+$/.test(word) ? Number(word) : undefined
    case 'CephOsdName':
      return word === '*' ? word : osdIdOf(word)
    case 'CephFloat':
      return word.trim() !== '' && Number.isFinite(Number(word)) ? Number(word) : undefined
    case 'CephChoices':
      return parameter.get('strings')?.split('|').includes(word) === true ? word : undefined
    default:
      return new RegExp(`^${parameter.get('goodchars') ?? '.'}*$`, 's').test(word) ? word : undefined
  }
}

const osdIdOf = (word: string): number | undefined => {
  const id = /^(?:osd\.)?(\d+)$/.exec(word)?.[1]
  return id === undefined ? undefined : Number(id)
}
