/**
 * A process that runs the searches of `make test`, and prints what they have not reached in the rules for sharing a proposal: each
 * refusal in the code that never happens, and each rule of a field that never refuses a step. It fails at a violation.
 */
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import type { Candidate } from '#service/osdmap/join/fields.ts'
import { unreachedIn } from '#tools/harness/contract/unreached.ts'
import { RARE_ROUNDS } from './rare-rounds.ts'

const SEED = Number(process.env['SEED'] ?? 1)
const FILES = ['src/service/proposal/working.ts', ...globSync('src/service/osdmap/join/*.ts').sort()]
const REFUSAL = /return (false|undefined)|NoRoom/
const TRIED_SHARE_MIN = 0.6

const neverRefusing = new Set<string>()

const watchRules = async (): Promise<void> => {
  const { FIELD_RULES } = await import('#service/osdmap/join/fields.ts')
  for (const [field, rule] of Object.entries(FIELD_RULES)) {
    // No step has the fields whose rule ignores it.
    if (!('needsOwnEpoch' in rule) || rule.needsOwnEpoch.length === 0) continue
    const { needsOwnEpoch } = rule
    neverRefusing.add(field)
    Object.assign(rule, {
      needsOwnEpoch: (candidate: Candidate): boolean => {
        const refuses = needsOwnEpoch(candidate)
        if (refuses) neverRefusing.delete(field)
        return refuses
      },
    })
  }
}

const unreached = await unreachedIn(FILES, REFUSAL, async () => {
  await watchRules()
  const { withCheckedJoins } = await import('./checked-join.ts')
  const { Search, WRITES } = await import('./search.ts')
  const { triples } = await import('./triples.ts')
  const tried = new Set<string | undefined>()
  withCheckedJoins(() => {
    for (const violation of new Search(SEED).violations(2 * WRITES.length)) assert.fail(violation)
    const search = new Search(SEED)
    for (const calls of triples(search)) {
      tried.add(calls[0]?.fields.prefix)
      const violation = search.trial(calls)
      if (violation !== undefined) assert.fail(`SEED=${SEED}: ${violation}`)
    }
    for (const { before = [], together } of RARE_ROUNDS) {
      for (const fields of before) search.run(search.command(fields))
      const calls = together.map((one) =>
        'prefix' in one ? search.command(one) : search.command(one[0], Buffer.from(one[1])),
      )
      assert.equal(search.trial(calls), undefined)
    }
  })
  assert.ok(tried.size > TRIED_SHARE_MIN * WRITES.length, `only ${tried.size} commands were tried`)
})
for (const line of [...unreached, ...[...neverRefusing].map((field) => `the rule of ${field}`)])
  console.log(line)
