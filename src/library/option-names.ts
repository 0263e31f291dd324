/** Finds the names in a caller's options that the library does not know. JavaScript has no compiler that would. */

/** The names of `T`. As a record, the compiler checks that none is missing. A nested record is for an object, or a list of objects. */
export type KnownNames<T> = { readonly [Name in keyof Required<T>]: true | Names }

interface Names {
  readonly [name: string]: true | Names
}

/** The number of insertions, deletions and replacements that turn `a` into `b`. */
const editDistance = (a: string, b: string): number => {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j)
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1]
    for (let j = 0; j < b.length; j++)
      next.push(Math.min((row[j] ?? 0) + Number(a[i] !== b[j]), (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1))
    row = next
  }
  return row.at(-1) ?? 0
}

/** Other words for an option, as Ceph or make have them. */
const SYNONYMS = new Map([
  ['mds', 'metadataServers'],
  ['mgr', 'managers'],
  ['mon', 'monitors'],
  ['directory', 'folder'],
  ['s3', 'rgw'],
  ['ssl', 'rgw.tls'],
  ['config', 'options'],
])

const pathsOf = (names: Names, prefix = ''): readonly string[] =>
  Object.entries(names).flatMap(([name, inner]) => [
    prefix + name,
    ...(inner === true ? [] : pathsOf(inner, `${prefix}${name}.`)),
  ])

/** Ignores case and punctuation, so that `rgwTls` is nearest to `rgw.tls`. A name may also be right, but at the wrong level. */
const nearestOf = (path: string, known: readonly string[]): string => {
  const plain = (text: string): string => text.toLowerCase().replace(/[^a-z\d]/g, '')
  const last = (text: string): string => plain(text.slice(text.lastIndexOf('.') + 1))
  const synonym = SYNONYMS.get(last(path)) ?? SYNONYMS.get(last(path).replace(/s$/, '')) ?? ''
  const distanceTo = (other: string): number =>
    other === synonym
      ? 0
      : Math.min(editDistance(plain(path), plain(other)), editDistance(last(path), last(other)) + 1.5)
  return known.reduce((best, other) => (distanceTo(other) < distanceTo(best) ? other : best))
}

const unknownPaths = (value: unknown, names: Names, prefix = ''): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap((item) => unknownPaths(item, names, prefix))
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, inner]) => {
    const known = Object.hasOwn(names, name) ? names[name] : undefined
    if (known === undefined) return inner === undefined ? [] : [prefix + name]
    return known === true ? [] : unknownPaths(inner, known, `${prefix}${name}.`)
  })
}

/** A warning for each unknown name in `options`, with the nearest known one. */
export const unknownNameWarnings = (
  functionName: string,
  options: unknown,
  names: Names,
): readonly string[] =>
  [...new Set(unknownPaths(options, names))].map(
    (path) =>
      `warning: ${functionName} ignores the unknown option ${path}; the nearest is ${nearestOf(path, pathsOf(names))}`,
  )

const PREFIX = 'warning: '

/** Prints those of `notes` that are warnings, in the way of Node.js, which a program can intercept or turn off. */
export const emitWarnings = (notes: readonly string[]): void => {
  for (const note of notes)
    if (note.startsWith(PREFIX)) process.emitWarning(note.slice(PREFIX.length), 'MonclaveWarning')
}
