import assert from 'node:assert/strict'
import { formatJson } from '#base/json.ts'
import { monStatusJson } from '#monitor/operator/status/mon-status.ts'
import { isIntactMember, type MonitorStatus } from '#toolkit/launch/process/monitor-process.ts'
import type { SimulatedMon } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const isReady = ({ state }: SimulatedMon): boolean =>
  state.quorum.ranks.length === 3 &&
  isIntactMember(JSON.parse(formatJson(monStatusJson(state, { now: 0, steadyMs: 0 }))) as MonitorStatus)

describe('a new cluster that the launchers report as ready', () => {
  for (const late of [0, 1, 2])
    it(`replaces a leader that hangs at that moment within two seconds, if rank ${late} has started late`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 2, writeMsMax: [4, 4, 4] })
      const early = [0, 1, 2].filter((index) => index !== late)
      for (const index of early) quorum.start(index)
      quorum.until(() => quorum.isQuorum(...early))
      quorum.wait(500)
      quorum.start(late)
      quorum.until(() => quorum.mons.every(isReady))
      quorum.stop(0)
      assert.ok(
        quorum.waitFor(() => quorum.isQuorum(1, 2), 2000),
        quorum.describe(),
      )
    })
})
