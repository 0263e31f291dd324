/**
 * Replays the actions of spec/MonRecover.tla on complete simulated monitors. For each Paxos step, the simulation runs until the step's
 * monitor has made the same progress as in the specification.
 */
import assert from 'node:assert/strict'
import { asInt, asItems, asRecord, asString, byRank, formatValue } from '#conformance/tlc/tla-value.ts'
import { readQuorumLoss } from '#monitor/quorum/lost-majority.ts'
import { acceptedOps } from '#toolkit/backup/recover/recover.ts'
import { type PeerStatus, recoveryRefusal } from '#toolkit/backup/recover/verdict.ts'
import type { SimulatedMon } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Adapter, replayActions } from './replay.ts'

const KEY = 'the value'
const SETTLE_MS = 30_000

const hasCommitted = ({ state }: SimulatedMon): boolean => state.store.has('mon_config_key', KEY)

const refusalOf = ({ state }: SimulatedMon, is: 'silent' | 'not running', lost: readonly string[]) => {
  const others = ['x', 'y'].map((name): PeerStatus => ({ name, is }))
  const facts = {
    name: 'z',
    version: 1n,
    osdmapEpoch: 1,
    osdsEpoch: 0,
    left: readQuorumLoss(state.store),
    others,
  }
  return recoveryRefusal(facts, { lost, acceptLoss: lost.length === 0 })
}

export const RECOVER: Adapter = {
  parameters: (action, before, after) => {
    if (action !== 'OldCluster') return [asInt(after.get('confirmed'))]
    const [old, mons] = [byRank(before.get('mon')), byRank(after.get('mon'))]
    const rank = Math.max(
      0,
      mons.findIndex((mon, at) => formatValue(mon) !== old.map(formatValue)[at]),
    )
    const [monBefore, monAfter] = [asRecord(old[rank]), asRecord(mons[rank])]
    const logLengthOf = (mon: typeof monAfter): number =>
      asItems(asRecord(mon.get('store')).get('log')).length
    const proposes =
      [monBefore, monAfter].map((mon) => asString(mon.get('mode'))).join() === 'leader.active,leader.updating'
    const elected =
      asInt(monAfter.get('epoch')) > asInt(monBefore.get('epoch'))
        ? asItems(monAfter.get('quorum')).map(asInt)
        : []
    return [rank, Number(proposes), logLengthOf(monAfter) - logLengthOf(monBefore), ...elected]
  },
  replay: ({ steps }) => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    quorum.wait(SETTLE_MS)
    let survivor: SimulatedMon | undefined
    let committedMs = Infinity
    quorum.onStep = (mon) => {
      if (hasCommitted(mon)) committedMs = Math.min(committedMs, quorum.now)
    }
    replayActions(steps, {
      OldCluster: (rank, proposes, commits, ...elected) => {
        if (survivor !== undefined) {
          assert.ok(refusalOf(survivor, 'silent', []), 'NothingLost: the others may return')
          return
        }
        if (proposes === 1) {
          quorum.wait(SETTLE_MS)
          quorum.client(rank).setKey(KEY, '')
          quorum.until(() => quorum.mon(rank).state.paxos.stored.accepted?.value.includes(KEY) === true)
        }
        if (commits === 1) quorum.until(() => hasCommitted(quorum.mon(rank)))
        if (elected.length === 0) return
        quorum.partition(...elected)
        quorum.until(() =>
          elected.every((member) => quorum.mon(member).state.quorum.ranks.join() === elected.join()),
        )
      },
      // This action needs no replay: monitors ping each other continuously.
      ConfirmPing: () => undefined,
      Recover: (rank) => {
        const mon = (survivor = quorum.mon(rank))
        const isMember = mon.state.quorum.epoch === quorum.leader()?.state.quorum.epoch
        quorum.heal()
        for (const { index } of quorum.mons) if (index !== rank) quorum.crash(index)
        quorum.wait(SETTLE_MS)
        const claimedMs = isMember ? quorum.now : (readQuorumLoss(mon.state.store)?.confirmedMs ?? 0)
        const hasValue = hasCommitted(mon) || acceptedOps(mon.state.store).some(({ key }) => key === KEY)
        assert.ok(
          committedMs > claimedMs || hasValue || refusalOf(mon, 'not running', ['x', 'y']) !== undefined,
          'NothingLost',
        )
      },
    })
  },
}
