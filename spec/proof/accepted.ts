/** Reads and writes accepted.json, which says for each proof what was proved, and by which programs. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as t from 'io-ts'
import { PROOFS } from './sources.ts'

const ACCEPTED_FILE = join(import.meta.dirname, 'accepted.json')

const Acceptance = t.type({
  prover: t.string,
  solvers: t.array(t.string),
  obligations: t.number,
  hashes: t.record(t.string, t.string),
})
type Acceptance = t.TypeOf<typeof Acceptance>

/** Returns the record of a proof, or undefined if it has no complete record. */
export const readAcceptance = (name: string): Acceptance | undefined => {
  const records: unknown = JSON.parse(readFileSync(ACCEPTED_FILE, 'utf8'))
  const record = t.UnknownRecord.is(records) ? records[name] : undefined
  return Acceptance.is(record) ? record : undefined
}

/** Replaces the record of one proof, and keeps those of the others. */
export const writeAcceptance = (name: string, acceptance: Acceptance): void => {
  const records = Object.keys(PROOFS).map(
    (other) => [other, other === name ? acceptance : readAcceptance(other)] as const,
  )
  writeFileSync(ACCEPTED_FILE, `${JSON.stringify(Object.fromEntries(records), undefined, 2)}\n`)
}
