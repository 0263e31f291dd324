/** The cells of `make sweep` as tests, in one part for each share of CI's rotation. */
import assert from 'node:assert/strict'
import { CELLS, titleOf } from '#tools/sim/sweep/cell.ts'
import { outcomeOf, problemsOf } from '#tools/sim/sweep/outcome.ts'

const PARTS = 4

export const partOfSweep = (part: 1 | 2 | 3 | 4) =>
  function (this: Mocha.Suite): void {
    this.timeout(0) // Bounded by simulated time, however busy the machine is.
    for (const cell of CELLS.filter((_, at) => at % PARTS === part - 1))
      it(`${titleOf(cell)} is no worse than under the control, and leaves nothing behind`, async () => {
        assert.deepEqual(problemsOf(await outcomeOf(cell)), [])
      })
  }
