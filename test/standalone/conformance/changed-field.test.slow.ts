import { assertAllNamed, problemsWithoutTlc, randomChange, RUNS } from './changed-field.ts'

const SEEDS = 20

it('the refusal of a trace with one changed field names that line, the field and both values, without TLC', async () => {
  const changes = RUNS.flatMap((run) =>
    Array.from({ length: SEEDS }, (_, seed) => randomChange(seed, run, /\.trace\./)),
  )
  assertAllNamed(await Array.fromAsync(changes, problemsWithoutTlc))
}).timeout(120_000)
