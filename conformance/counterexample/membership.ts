/**
 * Replays the actions of spec/MonMembership.tla on complete simulated monitors, which check the invariant OneValue after each step.
 * Only the monitors in an action's parameters can reach each other.
 */
import assert from 'node:assert/strict'
import { asInt, asItems, asRecord, byRank, formatValue, type TlaValue } from '../../spec/tla-value.ts'
import { expectDefined } from '../../src/base/assert.ts'
import { printAddr } from '../../src/codec/type/entity-addr.ts'
import { monPeer } from '../../tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '../../tools/harness/simulated/simulated-quorum.ts'
import { type Adapter, replayActions } from './replay.ts'

const SIZE = 5
const INITIAL_MEMBERS = [0, 1, 2]
const SETTLE_MS = 30_000

/** Replays the steps. `how` selects whether new monitors are added by `mon add`, or by their own MMonJoin. */
const replayWith = (steps: readonly string[], how: 'command' | 'join'): void => {
  // With this option, a monitor that is a few versions behind votes without a store sync.
  const options = { paxos_max_join_drift: '1000' }
  const quorum = new SimulatedQuorum({ size: SIZE, founders: INITIAL_MEMBERS.length, seed: 1, options })
  const connect = (...members: readonly number[]): void => {
    quorum.heal()
    for (const a of quorum.mons.keys())
      for (let b = 0; b < a; b++) if (!members.includes(a) || !members.includes(b)) quorum.cutPair(a, b)
  }
  const epochOf = (index: number): number => quorum.mon(index).state.monmap.epoch
  for (const index of INITIAL_MEMBERS) quorum.start(index)
  quorum.until(() => quorum.isQuorum(...INITIAL_MEMBERS))
  quorum.wait(SETTLE_MS)
  const initialEpoch = epochOf(0)
  quorum.onStep = ({ name, state }, before) => {
    if (['leader', 'peon'].includes(state.phase) && state.quorum.epoch === before.quorum.epoch)
      assert.equal(state.monmap.epoch, before.monmap.epoch, `the quorum of mon.${name} outlives its monmap`)
  }
  replayActions(steps, {
    Elect: (...members) => {
      connect(...members)
      quorum.wait(SETTLE_MS)
    },
    Propose: (leader, ...members) => {
      const { monmap, config } = quorum.mon(leader).state
      // While this slow write is in progress, the monmap changes accumulate in the next proposal.
      quorum.mon(leader).writeMsMax = 200
      quorum.client(leader).setKey('key', `${quorum.now}`)
      quorum.waitFor(() => quorum.mon(leader).state.paxos.mode === 'leader.updating', SETTLE_MS)
      for (const { index, name, addrs } of quorum.mons) {
        if (members.includes(index) === monmap.mons.has(name)) continue
        if (monmap.mons.has(name)) quorum.client(leader).command({ prefix: 'mon rm', name })
        else if (how === 'command')
          quorum
            .client(leader)
            .command({ prefix: 'mon add', name, addr: printAddr(expectDefined(addrs[0], 'an address')) })
        else
          quorum.client(leader, monPeer(index)).send({
            _tag: 'MMonJoin',
            version: 0n,
            fsid: config.fsid,
            name,
            addrs,
            crushLoc: new Map(),
            forceLoc: false,
          })
      }
    },
    // Accept and Learn are part of the Paxos round that Commit waits for.
    Accept: () => undefined,
    Learn: () => undefined,
    Commit: () => quorum.wait(SETTLE_MS),
    TakeMonmap: (index, from) => {
      quorum.crash(index)
      connect(index, from)
      quorum.start(index)
      quorum.until(() => epochOf(index) >= epochOf(from))
      connect()
    },
  })
  assert.ok(
    quorum.mons.some(({ index }) => epochOf(index) > initialEpoch),
    'the monmap has not changed',
  )
}

export const MEMBERSHIP: Adapter = {
  parameters: (action, before, after) => {
    if (action === 'Elect') return asItems(asItems(after.get('quorums')).at(-1)).map(asInt)
    const [old, mons] = [byRank(before.get('mon')), byRank(after.get('mon'))]
    const index = mons.findIndex((mon, at) => formatValue(mon) !== old.map(formatValue)[at])
    const changedMon = asRecord(mons[index])
    if (action === 'Propose')
      return [index, ...asItems(asRecord(changedMon.get('accepted')).get('value')).map(asInt)]
    const epochOf = (mon: TlaValue | undefined): number =>
      asInt(asRecord(asRecord(mon).get('map')).get('epoch'))
    return action === 'TakeMonmap'
      ? [index, old.findIndex((mon) => epochOf(mon) === epochOf(mons[index]))]
      : [index]
  },
  replay: ({ steps }) => {
    replayWith(steps, 'command')
    replayWith(steps, 'join')
  },
}
