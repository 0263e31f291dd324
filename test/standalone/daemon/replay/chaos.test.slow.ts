/** A few of the runs of `make replay`. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chaosRun } from '#tools/replay/chaos.ts'

describe('real processes under random faults', () => {
  for (const seed of [1, 2])
    it(`replay to the hashes that they recorded, with seed ${seed}`, async () => {
      const directory = mkdtempSync(join(tmpdir(), 'recording-'))
      const { stepCount } = await chaosRun(seed, directory)
      assert.ok(stepCount > 100, `only ${stepCount} steps`)
      // Kept after a failure, whose message names it.
      rmSync(directory, { recursive: true })
    })
})
