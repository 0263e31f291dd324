/** More failure reports never postpone the marking of an OSD as down. */
import assert from 'node:assert/strict'
import { withFailureReport } from '#service/osdmap/leader-state.ts'
import { checkFailure } from '#service/osdmap/osd/failure.ts'
import { withLeaderState } from '#service/osdmap/pending.ts'
import { Random } from '#tools/harness/random.ts'
import { must, smallCluster } from './small-cluster.ts'

const OSDS = 7

describe('a further failure report', () => {
  it('never undoes the decision of the others, whatever its age, host and history of lag', () => {
    const random = new Random(1)
    const cluster = smallCluster(OSDS)
    for (const id of [2, 3])
      must(cluster, 'osd crush set', { id, weight: 1, args: ['root=default', 'host=h1'] })
    const { services, steadyMs, now } = cluster.context
    const decisions = new Set<boolean>()
    for (let round = 0; round < 300; round++) {
      const osds = services.osdmap.map.osds.map((osd) => {
        const lag = { laggyIntervalSec: random.pick([0, 0, 30, 200]), laggyProbability: 1 }
        return { ...osd, xinfo: { ...osd.xinfo, ...lag, downStamp: { sec: now / 1000, nsec: 0 } } }
      })
      const osdmap = { ...services.osdmap, map: { ...services.osdmap.map, osds } }
      const context = { ...cluster.context, services: { ...services, osdmap } }
      let [{ pending }, wasDown] = [cluster, false]
      for (let reporter = 1; reporter < OSDS; reporter++) {
        const sinceMs = steadyMs - 1000 * random.below(150)
        pending = withLeaderState(pending, withFailureReport(pending.leaderState, 0, reporter, sinceMs))
        const isDown = checkFailure(context, pending, 0).markedDown !== undefined
        assert.ok(isDown || !wasDown, `round ${round}, reporter ${reporter}`)
        assert.ok(!isDown || reporter > 3, 'the reporters of one host do not suffice')
        wasDown = isDown
      }
      decisions.add(wasDown)
    }
    assert.equal(decisions.size, 2)
  })
})
