import assert from 'node:assert/strict'
import { problemsOfRefusal } from './changed-field.ts'

const SEEDS = 40

it('the refusal of a trace with one changed field names that line, the field and both values, without TLC', async () => {
  const results = await Array.fromAsync({ length: SEEDS }, (_, seed) => problemsOfRefusal(seed, false))
  assert.deepEqual(
    results.flatMap((problems) => problems ?? []),
    [],
  )
  assert.ok(results.filter((problems) => problems !== undefined).length > SEEDS / 2)
}).timeout(120_000)
