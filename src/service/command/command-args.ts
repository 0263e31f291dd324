/**
 * The arguments of a command, typed by its signature: `name=id,type=CephInt` is `args.id`, a number.
 *
 *   CephInt, CephOsdName   a safe integer
 *   CephFloat              a finite number
 *   CephBool               a flag: JSON true or false, or the flag's spelling, such as `--force`; see consent.ts
 *   one choice, `--force`  also a flag, declared in the older way; other text means that the flag is not given
 *   all other types        text
 *   n=N                    a list, empty when it is missing
 *   req=false              undefined when it is missing
 *
 * A missing required string is read as empty. As in Ceph, choices, ranges and `goodchars` are checked by the `ceph` program and
 * not here; each command checks its own values.
 *
 * Errors: -EINVAL, reporting the first argument of a wrong type or the first missing required argument that is not a string.
 * Source: ceph src/common/cmdparse.h cmd_getval, bad_cmd_get.
 * Differs (accepts): the types of all arguments are checked before a command runs; Ceph checks each argument when it reads it.
 * Unlike in Ceph 16.2.15, the JSON numbers 60 and 60.0 are interchangeable.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { CommandReply } from '../contract.ts'
import type { Parameter } from './command-signature.ts'
import { isFlagGiven, flagSpellingOf } from './consent.ts'
import { failed } from './reply.ts'

type TokenOf<S extends string> = S extends `${infer Word} ${infer Rest}` ? Word | TokenOf<Rest> : S

type ValueOf<
  P extends string,
  Key extends string,
> = `,${P},` extends `${string},${Key}=${infer Value},${string}` ? Value : undefined

interface Types {
  readonly CephInt: number
  readonly CephOsdName: number
  readonly CephFloat: number
  readonly CephBool: boolean
}
type ItemOf<P extends string> =
  ValueOf<P, 'type'> extends keyof Types
    ? Types[ValueOf<P, 'type'>]
    : ValueOf<P, 'strings'> extends `--${string}`
      ? boolean
      : string

// A parameter that changed between releases is listed twice; each form is typed separately.
type ArgOf<P extends string> = P extends string
  ? ValueOf<P, 'n'> extends 'N'
    ? readonly ItemOf<P>[]
    : ValueOf<P, 'req'> extends 'true' | undefined
      ? ItemOf<P>
      : ItemOf<P> | undefined
  : never

/** The arguments that a command with this signature receives. */
export type ArgsOf<S extends string> = {
  readonly [P in Extract<TokenOf<S>, `${string}name=${string}`> as ValueOf<P, 'name'> & string]: ArgOf<P>
}

const parseInteger = (v: unknown): number | undefined =>
  typeof v === 'number' && Number.isSafeInteger(v) ? v : undefined

const parseFiniteNumber = (v: unknown): number | undefined =>
  typeof v === 'number' && Number.isFinite(v) ? v : undefined

const parseText = (v: unknown): string | undefined => (typeof v === 'string' ? v : undefined)

const PARSERS: ReadonlyMap<string, (value: unknown) => unknown> = new Map<
  string,
  (value: unknown) => unknown
>([
  ['CephInt', parseInteger],
  ['CephOsdName', parseInteger],
  ['CephFloat', parseFiniteNumber],
])

/** Booleans that were choices in release 16. Source: ceph src/common/cmdparse.cc cmd_getval_compat_cephbool, and its callers. */
const FORMER_CHOICES: ReadonlyMap<string, string> = new Map([
  ['mgr module enable', 'force'],
  ['mon feature ls', 'with_value'],
  ['osd crush tree', 'show_shadow'],
  ['osd tier add', 'force_nonempty'],
])

/** Declares a boolean that was once a choice in the older way, because clients still send text for it, such as "" for false. */
export const withFormerChoice = (prefix: string, parameter: Parameter): Parameter => {
  const name = parameter.get('name') ?? ''
  return FORMER_CHOICES.get(prefix) === name
    ? new Map([...parameter, ['type', 'CephChoices'], ['strings', flagSpellingOf(name)]])
    : parameter
}

const parserOf = (parameter: Parameter): ((value: unknown) => unknown) => {
  const type = parameter.get('type') ?? ''
  if (type === 'CephBool') return flagParser(flagSpellingOf(parameter.get('name') ?? ''))
  const choices = parameter.get('strings') ?? ''
  return choices.startsWith('--') ? choiceParser(choices) : (PARSERS.get(type) ?? parseText)
}

const flagParser =
  (spelling: string) =>
  (value: unknown): boolean | undefined =>
    isFlagGiven(spelling, value)

const choiceParser =
  (spelling: string) =>
  (value: unknown): boolean | undefined =>
    isFlagGiven(spelling, value) ?? (typeof value === 'string' ? false : undefined)

/** Decodes an argument; undefined if `value` does not match the parameter's type. */
const decodeValue = (parameter: Parameter, value: unknown): unknown => {
  const parse = parserOf(parameter)
  if (!parameter.has('n')) return parse(value)
  // As in Ceph, only a list of strings may be empty.
  if (!Array.isArray(value) || (value.length === 0 && PARSERS.has(parameter.get('type') ?? '')))
    return undefined
  const items = value.map(parse)
  return items.includes(undefined) ? undefined : items
}

/** Returns the default for a missing parameter; undefined if the parameter is required. */
const valueIfMissing = (parameter: Parameter): { readonly value: unknown } | undefined => {
  if (parameter.has('n')) return { value: [] }
  if ((parameter.get('req') ?? 'true') !== 'true') return { value: undefined }
  const type = parameter.get('type') ?? ''
  return type === 'CephBool' || PARSERS.has(type) ? undefined : { value: '' }
}

/** Decodes `fields` into typed arguments (see `ArgsOf`) according to `parameters`. */
export const decodeArguments = (
  parameters: readonly Parameter[],
  fields: ReadonlyMap<string, unknown>,
): E.Either<CommandReply, unknown> => {
  const args: Record<string, unknown> = {}
  for (const parameter of parameters) {
    const name = parameter.get('name') ?? ''
    const rawValue = fields.get(name)
    const value =
      rawValue === undefined ? valueIfMissing(parameter) : { value: decodeValue(parameter, rawValue) }
    if (value === undefined || (rawValue !== undefined && value.value === undefined))
      return E.left(failed(ERRNO.EINVAL, `bad or missing field '${name}'`))
    args[name] = value.value
  }
  return E.right(args)
}
