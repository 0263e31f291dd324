/** The handlers of NVMe-oF gateways have the state graph of spec/MonNvmeof.tla. Needs Java. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { enumerate, graphDifference } from '../../../../conformance/graph/graph.ts'
import { NVMEOF_MODELS, nvmeofGraph } from '../../../../conformance/graph/nvmeof/graph.ts'
import {
  initialNvmeofWorld,
  nvmeofSuccessors,
  nvmeofText,
} from '../../../../conformance/graph/nvmeof/world.ts'
import { tla2toolsJar } from '../../../../conformance/tlc/fetch-tla2tools.ts'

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
      const code = enumerate(initialNvmeofWorld(bounds), nvmeofText, nvmeofSuccessors, 2 * spec.right.size)
      assert.deepEqual(graphDifference(code, spec.right, 1), { onlyInLeft: [], onlyInRight: [] })
      assert.equal(code.size, stateCount)
    })
})
