/** Reads the TLA+ modules of the proofs, finds unproved assumptions in them, and hashes them for accepted.json. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Model } from '#conformance/tlc/manifest.ts'
import { codeOf, namedModules, withoutComments } from '#conformance/tlc/tla-code.ts'

/** The source text of each module, by its path relative to `spec/`. */
export type Sources = ReadonlyMap<string, string>

export const SPEC = join(import.meta.dirname, '..')

/** The only assumptions that a proof may use; docs/verification.md states them. */
const ASSUMPTIONS = ['Assumptions', 'ReadersAreMonitors', 'PaxosAssumptions', 'MembershipAssumptions']

/** The proofs that `make prove` checks and records separately: the modules with their main theorems, and the `MutantId`s that refute them. */
export const PROOFS: Readonly<Record<string, { modules: readonly string[]; bugs: readonly string[] }>> = {
  leases: {
    modules: ['LeaseProof', 'ReadProof'],
    bugs: [
      'NoWait',
      'RestartForgets',
      'LeaseWithoutAcks',
      'WaitIgnoresDrift',
      'JoinsConfirmation',
      'ConfirmsAfterLeaving',
      'AnyReplyConfirms',
    ],
  },
  membership: {
    modules: ['MembershipProof'],
    bugs: ['AbstainerCounts', 'TwoAtOnce', 'EmptiedStoreVotes'],
  },
  paxos: {
    modules: ['PaxosProof'],
    bugs: ['PromiseNotStored', 'AcceptBeforeDisk', 'UncommittedPnIgnored'],
  },
}

/** The modules of `spec/proof/` except TLC's models. */
const proofModules = (): readonly string[] =>
  readdirSync(import.meta.dirname)
    .filter((file) => file.endsWith('.tla') && !file.startsWith('MC'))
    .map((file) => basename(file, '.tla'))

/** Reads `modules` and, recursively, the modules that they extend or instantiate. Dependencies come first. */
export const readSources = (modules = proofModules()): Sources => {
  const sources = new Map<string, string>()
  const add = (name: string): void => {
    const path = [`proof/${name}.tla`, `${name}.tla`].find((file) => existsSync(join(SPEC, file)))
    if (path === undefined || sources.has(path)) return
    const text = readFileSync(join(SPEC, path), 'utf8')
    namedModules(text).forEach(add)
    sources.set(path, text)
  }
  modules.forEach(add)
  return sources
}

export const hasTheorems = (text: string): boolean =>
  /\b(THEOREM|LEMMA|COROLLARY|PROPOSITION)\b/.test(withoutComments(text))

/** Lists a module's axioms, OMITTED proofs, pragmas, and assumptions outside ASSUMPTIONS. `tlapm --strict` finds steps that have no proof. */
export const findUnproved = (text: string): readonly string[] => {
  const code = withoutComments(text)
  const count = (pattern: RegExp): number => code.match(pattern)?.length ?? 0
  const assumptionNames = [...code.matchAll(/\bASSUME\s+(\w+)\s*==/g)].map(([, name = '']) => name)
  // Every other ASSUME begins the hypotheses of a lemma or step, which PROVE ends.
  const hasUnnamed = count(/\bASSUME\b/g) > assumptionNames.length + count(/\bPROVE\b/g)
  return [
    ...(code.match(/\b(OMITTED|AXIOM|ASSUMPTION)\b/g) ?? []),
    ...(code.match(/\(\*\{[^]*?\}\*\)/g) ?? []),
    ...assumptionNames.filter((name) => !ASSUMPTIONS.includes(name)).map((name) => `the assumption ${name}`),
    ...(hasUnnamed ? ['an assumption without a name'] : []),
  ]
}

const hashOf = (text: string): string => createHash('sha256').update(codeOf(text)).digest('hex')

/** A comment or an empty line changes no hash, so it needs no new run of the prover. */
export const hashesOf = (sources: Sources): Readonly<Record<string, string>> =>
  Object.fromEntries([...sources].map(([path, text]) => [path, hashOf(text)]))

/** Finds a model of a specification among `sources` in which the bug `id` must violate a property that a theorem states. */
export const findRefutingModel = (
  models: readonly Model[],
  sources: Sources,
  id: string,
): Model | undefined => {
  const theorems =
    withoutComments([...sources.values()].join('\n')).match(/^THEOREM[^]*?(?=<1>|\b(BY|OBVIOUS)\b)/gm) ?? []
  const statedNames = theorems.flatMap((theorem) => theorem.split(/\W+/))
  return models.find(
    ({ module, constants, expect }) =>
      sources.has(module.replace(/^MC/, '')) &&
      constants?.['MutantId'] === `"${id}"` &&
      expect !== 'ok' &&
      statedNames.includes(expect.violates),
  )
}
