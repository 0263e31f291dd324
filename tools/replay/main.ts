/**
 * `make replay`: runs of real processes under random faults, each of which must replay to the hashes that it recorded.
 *
 *   node tools/replay/main.ts [--runs 100] [--seed 1]
 *
 * A seed chooses faults and commands; the resulting behaviour of the processes differs every time. The recording of a run that fails is
 * kept.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { wholeNumber } from '../harness/whole-number.ts'
import { chaosRun } from './chaos.ts'

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '100' }, seed: { type: 'string', default: '1' } },
})
const [runs, first] = [wholeNumber('runs', values.runs), wholeNumber('seed', values.seed)]
const total = { same: 0, steps: 0, snapshots: 0 }

for (let seed = first; seed < first + runs; seed++) {
  const directory = mkdtempSync(join(tmpdir(), 'recording-'))
  try {
    const { faults, stepCount, snapshotCount } = await chaosRun(seed, directory)
    total.same++
    total.steps += stepCount
    total.snapshots += snapshotCount
    console.log(
      `seed ${seed}: ${faults.join(', ')}: ${stepCount} steps and ${snapshotCount} whole states as recorded`,
    )
    rmSync(directory, { recursive: true })
  } catch (error) {
    console.log(`seed ${seed} FAILED, its recording is in ${directory}:`, error)
    process.exitCode = 1
  }
}
console.log(
  `${total.same} of ${runs} runs replay to the same hashes: ${total.steps} steps, ${total.snapshots} files that begin in the middle of a run`,
)
