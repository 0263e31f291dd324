/** No global id is assigned twice, whatever happens to the monitors between the logins. */
import assert from 'node:assert/strict'
import { assignGlobalId } from '#ceph/auth/global-id.ts'
import { authServerOf } from '#monitor/client/session/handshake.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

type Change = (quorum: SimulatedQuorum) => void

const remove =
  (index: number): Change =>
  (quorum) => {
    quorum.client(1).command({ prefix: 'mon rm', name: quorum.mon(index).name })
    quorum.until(() => quorum.mon(1).state.monmap.ranks.length === 3)
  }

const restartAll: Change = (quorum) => {
  for (const index of quorum.mons.keys()) quorum.crash(index)
  quorum.startAll()
}

const CHANGES: Readonly<Record<string, Change>> = {
  'the last monitor is removed': remove(3),
  'the leader is removed': remove(0),
  'a monitor is removed while another is down': (quorum) => {
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1, 3))
    remove(3)(quorum)
    quorum.wait(3000)
    quorum.start(2)
  },
  'all monitors lose power, twice': (quorum) => {
    restartAll(quorum)
    quorum.wait(1000)
    restartAll(quorum)
  },
}

describe('global ids are unique', () => {
  for (const [name, change] of Object.entries(CHANGES))
    it(`if ${name}`, () => {
      const quorum = new SimulatedQuorum({ size: 4, seed: 1 })
      const assigned = new Set<bigint>()
      // After each of its steps a monitor has as many logins as its index says, so the monitors advance at different rates.
      quorum.onStep = (mon) => {
        for (let login = 0; login <= mon.index; login++) {
          const { globalIds, monCount, rank } = authServerOf(mon.state)
          const next = assignGlobalId(globalIds, monCount, rank)
          if (next === undefined) return
          assert.ok(!assigned.has(next.id), `mon.${mon.name} assigns ${next.id} again`)
          assigned.add(next.id)
          mon.state = { ...mon.state, globalIds: next.ids }
        }
      }
      quorum.startAll()
      quorum.wait(2000)
      change(quorum)
      const before = assigned.size
      quorum.wait(12_000)
      assert.ok(before > 0 && assigned.size > before, 'ids are assigned before and after')
    })

  it('and each monitor assigns some within a second after all have restarted', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    quorum.wait(10_000)
    restartAll(quorum)
    quorum.wait(1000)
    for (const { state } of quorum.mons) {
      const { globalIds, monCount, rank } = authServerOf(state)
      assert.notEqual(assignGlobalId(globalIds, monCount, rank), undefined)
    }
  })
})
