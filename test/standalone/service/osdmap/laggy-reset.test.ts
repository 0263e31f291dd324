import assert from 'node:assert/strict'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const HOUR_MS = 3_600_000

/** An OSD that was marked down for a minute although its process ran. */
const laggyOsd = (): Harness<'osdmap'> => {
  const harness = withOsdsUp(1)
  const bootEpoch = harness.state.map.epoch
  harness.command({ prefix: 'osd down', ids: ['0'] })
  harness.wait(60_000)
  harness.message({ ...bootOf(0), bootEpoch, version: BigInt(harness.state.map.epoch) }, sessionOf(0))
  return harness
}

const probabilityOf = ({ state }: Harness<'osdmap'>): number => osdOf(state.map, 0).xinfo.laggyProbability

describe('an OSD that was laggy', () => {
  for (const [after, hours, isLaggy] of [
    ['within two days of that', 47, true],
    ['after two days without a failure', 49, false],
  ] as const)
    it(`is ${isLaggy ? 'still' : 'no longer'} considered laggy when it goes down ${after}`, () => {
      const harness = laggyOsd()
      assert.ok(probabilityOf(harness) > 0)
      harness.wait(hours * HOUR_MS)
      harness.command({ prefix: 'osd down', ids: ['0'] })
      assert.equal(probabilityOf(harness) > 0, isLaggy)
      assert.equal(osdOf(harness.state.map, 0).xinfo.downStamp.sec, Math.floor(harness.context.now / 1000))
    })
})
