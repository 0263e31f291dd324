/** Needs Java. The tests of the election and of Paxos have left the same graphs in the cache. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { generateChartFiles } from '#conformance/graph/generate/chart.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'

describe('the generated statecharts', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  it('equal those derived from the specifications', async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
    for (const [path, text] of await generateChartFiles())
      assert.equal(readFileSync(path, 'utf8'), text, `${path} is stale: run make generate`)
  })
})
