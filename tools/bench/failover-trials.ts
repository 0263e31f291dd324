/**
 * Runs the trials of one row of failover.ts with the default ceph-mon, and prints their pauses in milliseconds, one on each line.
 *
 *   failover-trials.ts PORT TITLE TURNS
 */
import { expectDefined } from '../../src/base/assert.ts'
import { FAILOVER_ROWS, measureFailover } from './failover.ts'

const [port, title, turns] = process.argv.slice(2)
const row = expectDefined(
  FAILOVER_ROWS.find((one) => one.title === title),
  `the row '${title}'`,
)
for (let turn = 0; turn < Number(turns); turn++)
  process.stdout.write(`${(await measureFailover('real', Number(port), row)).figure}\n`)
