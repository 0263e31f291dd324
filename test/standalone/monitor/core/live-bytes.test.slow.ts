/** Memory use follows the live data: operations that do not grow the cluster's state must not grow its monitors' memory. */
import assert from 'node:assert/strict'
import { type ChildProcess, fork } from 'node:child_process'
import { join } from 'node:path'
import { type Measured, OPERATIONS } from './kept-bytes.ts'

const N = 15
/** Remembered replies expire, but later than this test ends. */
const REPLY_BYTES_MAX = 500
/** Short lists that fill up, such as the last lines of the log and the slowest requests. */
const FILLING_BYTES_MAX = 300_000
/** Small buffers of which there is one for each monitor or service, so they may stay in Node's pool. */
const SINGLE_VIEWS =
  /peerFeatureMaps|reportedFeatures|leaseInfo|digestHealth|mgrClient\.session\.config|nvmeofgw/
/** Less than this would mean that the states were not freed. */
const STATE_BYTES_MIN = 100_000
/** Optimized code holds objects, and the collector drops unused code, both at times that a test cannot know. */
const STEADY_HEAP = [
  '--single-threaded',
  '--max-optimized-bytecode-size=0',
  '--no-maglev',
  '--no-flush-bytecode',
]

describe(`a leader and a peon retain no more memory after ${10 * N} operations than after ${N} @nightly`, () => {
  let child: ChildProcess

  before(() => {
    child = fork(join(import.meta.dirname, 'kept-bytes.ts'), {
      execArgv: STEADY_HEAP,
    })
  })
  after(() => child.kill())

  const measure = (name: string, count: number): Promise<Measured> =>
    new Promise((resolve, reject) => {
      child
        .removeAllListeners('exit')
        .once('exit', () => reject(new Error('the measuring process has ended')))
      child.once('message', resolve).send([name, count])
    })

  for (const name of Object.keys(OPERATIONS))
    it(name, async () => {
      const few = await measure(name, N)
      const many = await measure(name, 10 * N)
      const allowed = FILLING_BYTES_MAX + REPLY_BYTES_MAX * (many.answers - few.answers)
      assert.ok(
        many.bytes > STATE_BYTES_MIN && many.bytes - few.bytes <= allowed,
        `${few.bytes} bytes, then ${many.bytes}`,
      )
      assert.deepEqual(
        many.views.filter((path) => !SINGLE_VIEWS.test(path)),
        [],
      )
    })
})
