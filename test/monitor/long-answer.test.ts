import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { formatJson } from '../../src/base/json.ts'
import { finished } from '../../src/base/work.ts'
import { osdMapBytes } from '../../src/map/osd-map/codec.ts'
import { osdMapDump } from '../../src/map/osd-map/dump.ts'
import { LONG_ANSWERS_MAX } from '../../src/monitor/request/service-effect.ts'
import { ERRNO } from '../../src/service/errno.ts'
import { put, transactionOf } from '../../src/store/transaction.ts'
import { largeMap } from './large-cluster.ts'
import { firstStore } from './simulated-mon.ts'
import { SimulatedQuorum } from './simulated-quorum.ts'

const clusterOf = (osds: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  quorum.start(
    0,
    firstStore(['a']).apply(transactionOf([put('mkfs', 'osdmap', osdMapBytes(largeMap(osds, 8)))])),
  )
  quorum.ask(0, { prefix: 'osd set', key: 'noout' })
  return quorum
}

describe('a long output', () => {
  it('is made in several steps, once for all who ask', () => {
    const quorum = clusterOf(1000)
    const expected = formatJson(finished(osdMapDump(quorum.mon(0).state.services.osdmap.map)), true)
    let steps = 0
    quorum.onStep = (_mon, _before, happening) => {
      if (happening._tag === 'TimerFired' && happening.timer === 'output') steps++
    }
    const client = quorum.client(0)
    const tids = [1, 2, 3].map(() => client.command({ prefix: 'osd dump', format: 'json-pretty' }))
    quorum.until(() => tids.every((tid) => client.answers(tid).length > 0))
    for (const tid of tids) assert.ok(client.answers(tid)[0]?.data.toString() === expected)
    assert.ok(steps >= 8 && steps < 20, `${steps} steps`)
  })

  it('is joined in portions of a few megabytes', () => {
    const quorum = clusterOf(4000)
    // Node's types declare no prototype.
    const copy = mock.method(Buffer.prototype as Buffer, 'copy')
    let most = 0
    quorum.onStep = (_mon, _before, happening) => {
      const bytes = copy.mock.calls.reduce((sum, { result }) => sum + Number(result), 0)
      if (happening._tag === 'TimerFired' && happening.timer === 'output') most = Math.max(most, bytes)
      copy.mock.resetCalls()
    }
    try {
      const { length } = quorum.ask(0, { prefix: 'osd dump', format: 'json-pretty' }).data
      assert.ok(length > 8e6 && most > 1e6 && most < 4e6, `${most} of ${length} bytes in one step`)
    } finally {
      copy.mock.restore()
    }
  })

  it('is refused while too many others are under way', () => {
    const quorum = clusterOf(100)
    const client = quorum.client(0)
    // The work is held up.
    const happen = quorum.happen.bind(quorum)
    quorum.happen = (mon, happening) => {
      if (happening._tag !== 'TimerFired' || happening.timer !== 'output') happen(mon, happening)
    }
    const tids = Array.from({ length: LONG_ANSWERS_MAX }, () => client.command({ prefix: 'osd info' }))
    quorum.wait(1000)
    assert.equal(quorum.ask(0, { prefix: 'osd info' }).code, -ERRNO.EAGAIN)
    assert.equal(quorum.ask(0, { prefix: 'osd info', id: 3 }).code, 0)
    quorum.happen = happen
    happen(quorum.mon(0), { _tag: 'TimerFired', timer: 'output' })
    quorum.until(() => tids.every((tid) => client.answers(tid)[0]?.result === 0))
  })
})
