/** The short form of the count of leaks in `make bench ARGS="--rows soak"`. */
import assert from 'node:assert/strict'
import { leaksOf, measureRetained } from '#tools/bench/retained/measure.ts'
import { ProbedQuorum } from '#tools/bench/retained/probed-quorum.ts'
import { WORKS } from '#tools/bench/retained/work.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const OSDS = 40
/** New monitors still fill their caches. A leak of 14 bytes for each read is twice this multiple of the noise. */
const MARGIN = 3
const N = { 'reads of the store': 3000, 'osdmap epochs, with trims': 10, 'sessions over msgr v2': 20 }

describe('real monitors retain no more after 10 n operations than after n @nightly', function () {
  this.timeout(900_000)
  let quorum: ProbedQuorum | undefined

  before(async function () {
    if (!haveCeph()) this.skip()
    quorum = await ProbedQuorum.start(PORT, OSDS)
  })
  after(() => quorum?.stop())

  for (const [title, n] of Object.entries(N))
    it(title, async () => {
      const found = WORKS.find((work) => work.title === title)
      assert.ok(quorum !== undefined && found !== undefined)
      const work = { ...found, n }
      const retained = await measureRetained(quorum, work)
      assert.deepEqual(leaksOf(work, retained, MARGIN), [], JSON.stringify(retained))
    })
})
