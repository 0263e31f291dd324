/** Checks the names and types of a caller's options. JavaScript has no compiler that would. */
import { inspect } from 'node:util'
import { nameDistance, nearestName } from '#base/nearest.ts'

/** What `typeof` says, and `array`. */
type TypeName = 'string' | 'number' | 'boolean' | 'array' | 'object'

interface OptionType {
  readonly types: readonly TypeName[]
  /** The options of an object, or of each object in an array. */
  readonly inner?: Types
}

type Types = Readonly<Record<string, OptionType>>

/** The options of `T`. As a record, the compiler checks that none is missing. */
export type OptionTypes<T> = { readonly [Name in keyof Required<T>]: OptionType }

export const ofType = (...types: readonly TypeName[]): OptionType => ({ types })

/** Other words for an option, as Ceph or make have them. */
const SYNONYMS = new Map([
  ['mds', 'metadataServers'],
  ['mgr', 'managers'],
  ['mon', 'monitors'],
  ['directory', 'folder'],
  ['s3', 'rgw'],
  ['ssl', 'rgw.tls'],
  ['config', 'options'],
  ['user', 'id'],
  ['name', 'id'],
])

const pathsOf = (types: Types, prefix = ''): readonly string[] =>
  Object.entries(types).flatMap(([name, { inner = {} }]) => [
    prefix + name,
    ...pathsOf(inner, `${prefix}${name}.`),
  ])

/** `rgwTls` is nearest to `rgw.tls`. A name may also be right, but at the wrong level. */
const pathDistance = (path: string, other: string): number => {
  const last = (text: string): string => text.slice(text.lastIndexOf('.') + 1).toLowerCase()
  const synonym = SYNONYMS.get(last(path)) ?? SYNONYMS.get(last(path).replace(/s$/, ''))
  return other === synonym
    ? 0
    : Math.min(nameDistance(path, other), nameDistance(last(path), last(other)) + 1.5)
}

/** Says what is wrong with each option, such as `has no option x; …`. An option that is undefined or null counts as absent. */
const problemsOf = (options: unknown, types: Types, all: Types, prefix: string): readonly string[] => {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    return [`needs an object${prefix && ` in ${prefix.slice(0, -1)}`}, not ${inspect(options)}`]
  return Object.entries(options).flatMap(([name, value]: [string, unknown]) => {
    const path = prefix + name
    const known = Object.hasOwn(types, name) ? types[name] : undefined
    if (known === undefined)
      return [`has no option ${path}; the nearest is ${nearestName(path, pathsOf(all), pathDistance)}`]
    if (value === undefined || value === null) return []
    const type = Array.isArray(value) ? 'array' : typeof value
    if (!known.types.some((one) => one === type))
      return [`needs the type ${known.types.join(' or ')} for ${path}, not ${inspect(value)}`]
    const { inner } = known
    return inner === undefined || typeof value !== 'object'
      ? []
      : [value].flat().flatMap((item) => problemsOf(item, inner, all, `${path}.`))
  })
}

/** One line for each unknown name and each wrong type in `options`; undefined if there is none. */
export const optionsProblem = (functionName: string, options: unknown, types: Types): string | undefined =>
  [...new Set(problemsOf(options, types, types, ''))].map((text) => `${functionName} ${text}`).join('\n') ||
  undefined
