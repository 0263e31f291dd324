/** The results of `make qa`, which are saved after each case so that a run can be resumed, and what they say about a case. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import type { Named } from './case.ts'

/** `differs`: the case has failed on a listed difference from Ceph. */
export type Outcome = 'passed' | 'failed' | 'differs' | 'timeout' | 'no cluster'

export interface Result {
  readonly outcome: Outcome
  readonly seconds: number
}

/** By the name of the case. */
export type Results = Readonly<Record<string, Result>>
export type Both = Readonly<Record<Implementation, Results>>

const fileOf = (directory: string, as: Implementation): string => join(directory, `${as}.json`)

// Only `saveResult` writes the file.
const read = (file: string): Results =>
  existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : {}

export const savedResults = (directory: string): Both => ({
  ours: read(fileOf(directory, 'ours')),
  real: read(fileOf(directory, 'real')),
})

export const saveResult = (directory: string, as: Implementation, { name }: Named, result: Result): void => {
  const file = fileOf(directory, as)
  writeFileSync(`${file}.new`, JSON.stringify({ ...read(file), [name]: result }, undefined, 1))
  renameSync(`${file}.new`, file)
}

export const hasPassed = (results: Results, { name }: Named): boolean => results[name]?.outcome === 'passed'

export type Verdict = 'passes' | 'listed' | 'both fail' | 'fails' | 'not run'

/** A failure of Ceph's monitor excuses ours only if both have come as far as the test. */
export const verdictOf = ({ ours, real }: Both, { name }: Named): Verdict => {
  const outcome = ours[name]?.outcome
  if (outcome === undefined) return 'not run'
  if (outcome === 'passed') return 'passes'
  if (outcome === 'differs') return 'listed'
  return [outcome, real[name]?.outcome].every((one) => one === 'failed' || one === 'timeout')
    ? 'both fail'
    : 'fails'
}
