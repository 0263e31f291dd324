/** The texts that the proofs consist of, the rules for them, and the record of those that `make prove` last accepted. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Texts by their path in `spec/`. */
export type Sources = ReadonlyMap<string, string>

export const SPEC = join(import.meta.dirname, '..')
export const ACCEPTED = join(import.meta.dirname, 'accepted.json')

/** The only assumptions that a proof may use; docs/verification.md states them. */
const ASSUMPTIONS = ['Assumptions', 'ReadersAreMonitors', 'PaxosAssumptions']

export interface Bug {
  /** The bug of a model that must fail. */
  readonly id: string
  /** The lemma that must fail with it. */
  readonly lemma: string
}

/** What `make prove` checks and records separately: the modules with the main theorems, and three bugs for each. */
export const PROOFS: Readonly<Record<string, { modules: readonly string[]; bugs: readonly Bug[] }>> = {
  leases: {
    modules: ['LeaseProof', 'ReadProof'],
    bugs: [
      { id: 'NoWait', lemma: 'AcceptEffect' },
      { id: 'RestartForgets', lemma: 'RestartKeeps' },
      { id: 'LeaseWithoutAcks', lemma: 'AskLeaseKeeps' },
      { id: 'JoinsConfirmation', lemma: 'ArriveKeeps' },
      { id: 'ConfirmsAfterLeaving', lemma: 'TakeConfirmKeeps' },
      { id: 'AnyReplyConfirms', lemma: 'TakeConfirmedKeeps' },
    ],
  },
  paxos: {
    modules: ['PaxosProof'],
    bugs: [
      { id: 'PromiseNotStored', lemma: 'PromiseIsWritten' },
      { id: 'AcceptBeforeDisk', lemma: 'OnBeginHandles' },
      { id: 'UncommittedPnIgnored', lemma: 'SelectedIsBest' },
    ],
  },
}

const withoutComments = (text: string): string => text.replace(/\(\*[^]*?\*\)|\\\*.*/g, ' ')

/** The modules of `spec/proof/` except TLC's models. */
const proofModules = (): readonly string[] =>
  readdirSync(import.meta.dirname)
    .filter((file) => file.endsWith('.tla') && !file.startsWith('MC'))
    .map((file) => basename(file, '.tla'))

/** These modules and all that they extend, each after those that it extends. */
export const readSources = (modules = proofModules()): Sources => {
  const sources = new Map<string, string>()
  const add = (name: string): void => {
    const path = [`proof/${name}.tla`, `${name}.tla`].find((file) => existsSync(join(SPEC, file)))
    if (path === undefined || sources.has(path)) return
    const text = readFileSync(join(SPEC, path), 'utf8')
    for (const [, list, one] of withoutComments(text).matchAll(
      /\bEXTENDS\s+(\w+(?:\s*,\s*\w+)*)|\bINSTANCE\s+(\w+)/g,
    ))
      for (const other of (list ?? one ?? '').split(',')) add(other.trim())
    sources.set(path, text)
  }
  modules.forEach(add)
  return sources
}

export const hasTheorems = (text: string): boolean =>
  /\b(THEOREM|LEMMA|COROLLARY|PROPOSITION)\b/.test(withoutComments(text))

/** What a module takes for granted without permission. A theorem or step that lacks a proof is found by `tlapm --strict`. */
export const unprovedIn = (text: string): readonly string[] => {
  const code = withoutComments(text)
  const count = (pattern: RegExp): number => code.match(pattern)?.length ?? 0
  const named = [...code.matchAll(/\bASSUME\s+(\w+)\s*==/g)].map(([, name = '']) => name)
  // Every other ASSUME begins the hypotheses of a lemma or step, which PROVE ends.
  const hasUnnamed = count(/\bASSUME\b/g) > named.length + count(/\bPROVE\b/g)
  return [
    ...(code.match(/\b(OMITTED|AXIOM|ASSUMPTION)\b/g) ?? []),
    ...named.filter((name) => !ASSUMPTIONS.includes(name)).map((name) => `the assumption ${name}`),
    ...(hasUnnamed ? ['an assumption without a name'] : []),
  ]
}

export const hashesOf = (sources: Sources): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...sources].map(([path, text]) => [path, createHash('sha256').update(text).digest('hex')]),
  )

export interface Place {
  readonly path: string
  /** Lines, counted from 1. */
  readonly first: number
  readonly last: number
}

/** Where a lemma and its proof are: up to the next empty line. */
export const placeOf = (sources: Sources, lemma: string): Place | undefined => {
  for (const [path, text] of sources) {
    const lines = [...text.split('\n'), '']
    const at = lines.findIndex((line) => line.startsWith(`LEMMA ${lemma} ==`))
    if (at >= 0) return { path, first: at + 1, last: lines.indexOf('', at) }
  }
  return undefined
}

/** The sources with the assumption that this bug is injected, instead of none. */
export const withBug = (sources: Sources, id: string): Sources =>
  new Map([...sources].map(([path, text]) => [path, text.replace('MutantId = "none"', `MutantId = "${id}"`)]))
