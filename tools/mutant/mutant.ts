/** Bugs that `make mutants` puts into a copy of the source, one at a time, and the tests that have to find them. */

export interface Mutant {
  /** That of the specification's mutant, where there is one. */
  readonly name: string
  /** Below src/. */
  readonly file: string
  /** Every occurrence of `from` becomes `to`. */
  readonly from: string
  readonly to: string
  /** It can only stop or slow a cluster; all others can lose data or show wrong data. */
  readonly isLiveness?: true
}

/** Tests of `make ci`: the arguments for mocha that select them. */
export type Check = readonly string[]

export interface MutantKind {
  readonly title: string
  /** In the order in which they are tried. */
  readonly checks: readonly Check[]
  readonly mutants: readonly Mutant[]
}

/** The random runs of one kind of world. */
export const world = (kind: string): Check => [
  'test/standalone/sim/random-fault.test.cpu.ts',
  '--fgrep',
  `"${kind}"`,
]

/** Makes mutants of one file. */
export const inFile =
  (file: string) =>
  (name: string, from: string, to: string, harm?: 'liveness'): Mutant => ({
    name,
    file,
    from,
    to,
    ...(harm === undefined ? {} : { isLiveness: true }),
  })
