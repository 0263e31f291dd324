/** The handlers of NVMe-oF gateways have the state graph of spec/MonNvmeof.tla. Needs Java. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { firstDifference } from '#conformance/graph/first-difference.ts'
import { NVMEOF_MODELS, nvmeofCode, nvmeofGraph } from '#conformance/graph/nvmeof/graph.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'

const { PAIR } = NVMEOF_MODELS
const MODELS = [
  ['two gateways, any two faults', PAIR, 645],
  ['two gateways, any three faults @nightly', { ...PAIR, maxFaults: 3 }, 4327],
  ['three gateways, two silences', { size: 3, faults: ['Silence'], maxFaults: 2 }, 774],
] as const

describe('the service of NVMe-oF gateways and its specification', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  for (const [title, bounds, stateCount] of MODELS)
    it(`have the same states and edges: ${title}`, async function () {
      if (E.isLeft(await tla2toolsJar())) this.skip()
      const spec = await nvmeofGraph(bounds)
      assert.ok(E.isRight(spec), E.isLeft(spec) ? spec.left : '')
      assert.equal(firstDifference(nvmeofCode(bounds), spec.right), undefined)
      assert.equal(spec.right.size, stateCount)
    })
})
