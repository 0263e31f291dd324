import assert from 'node:assert/strict'
import { explained } from '#conformance/trace/contradiction.ts'
import { assertAllNamed, problemsWithoutTlc, randomChange, readRun, RUNS } from './changed-field.ts'

const SEEDS = 20

it('the refusal of a trace with one changed field names that line, the field and both values, without TLC', async () => {
  const changes = RUNS.flatMap((run) =>
    Array.from({ length: SEEDS }, (_, seed) => randomChange(seed, run, /\.trace\./)),
  )
  assertAllNamed(await Array.fromAsync(changes, problemsWithoutTlc))
}).timeout(120_000)

for (const run of [...RUNS, 'life', 'timers-of-ceph', 'value-recovered'])
  it(`no two lines of the stored trace ${run} are said to disagree`, async () => {
    const { origins } = await readRun(`traces/${run}`)
    const [at] = origins.keys()
    assert.ok(at !== undefined)
    assert.equal(explained({ at, reason: '' }, [...origins.keys()], (entry) => origins.get(entry)).reason, '')
  })
