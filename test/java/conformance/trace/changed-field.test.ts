import {
  assertAllNamed,
  problemsWithTlc,
  randomChange,
  RUNS,
} from '#test/standalone/conformance/changed-field.ts'

const SEEDS = 40

describe('the refusal by TLC of a trace with one changed field', function () {
  this.timeout(0) // Bounded by states, however busy the machine is.

  for (const run of RUNS)
    it(`names that line, and of a step the field and both values, in ${run} @nightly`, async () => {
      const changes = Array.from({ length: SEEDS }, (_, seed) => randomChange(seed, run, /\.ndjson$/))
      assertAllNamed(await problemsWithTlc(run, changes))
    })
})
