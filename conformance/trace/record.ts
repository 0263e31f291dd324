/** `node conformance/trace/record.ts [NAME …]`: records the runs of real quorums in traces/ again. Needs `make build`. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { copyTraces } from './cluster.ts'
import { runRealQuorum, type Scenario } from './scenario.ts'

const RUNS: Readonly<Record<string, readonly [Scenario, ...options: string[]]>> = {
  'leader-and-peon-killed': ['lostPeon'],
  'value-recovered': ['whole'],
  'timers-of-ceph': ['whole', '--monclave-strict-lease=false'],
}

for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(RUNS)) {
  const [scenario, ...options] = expectDefined(
    RUNS[name],
    `the run ${name}, among ${Object.keys(RUNS).join(', ')}`,
  )
  console.log(`recording ${name}`)
  const run = await runRealQuorum(scenario, undefined, options)
  if (E.isLeft(run)) throw new Error(run.left)
  const directory = join(import.meta.dirname, '../../traces', name)
  await rm(directory, { recursive: true, force: true })
  await copyTraces(run.right, directory)
  await run.right.remove()
  console.log(run.right.story.join('; '))
}
