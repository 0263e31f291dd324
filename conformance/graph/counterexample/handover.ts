/**
 * Replays counterexamples of spec/MonHandover.tla on three complete simulated monitors. Each ends with an election that leaves out a
 * monitor with a committed value. The earlier steps only determine the stores, so the replay builds those, and begins at that election.
 */
import assert from 'node:assert/strict'
import { asInt, asItems, byRank } from '../../tlc/tla-value.ts'
import { isWithdrawn } from '../../../src/monitor/detection/peer/access.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'
import { actionOf, type Adapter, replayActions } from './replay.ts'

/** The monitors are renamed: the leader is 0, its peon 1. */
const [MEMBERS, OUTSIDER] = [[0, 1], 2]
const SLOW_SYNC_MS = 1500
const WRITES_MAX = 100

/** For each member, 1 if it lacks the outsider's value, and then 1 if its link to the outsider is cut. */
const elect = (...flags: readonly number[]): void => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [1, 1, 1] })
  const set = (key: string) => quorum.ask(1, { prefix: 'config-key set', key, val: 'kept' })
  const outsider = () => quorum.mon(OUTSIDER).state
  quorum.startAll()
  quorum.wait(6000)
  quorum.mon(OUTSIDER).disk.syncMs = SLOW_SYNC_MS
  for (let writes = 0; writes < WRITES_MAX && !isWithdrawn(outsider()); writes++) set('earlier')
  quorum.wait(2000)
  const earlier = MEMBERS.map((member) => quorum.mon(member).state.store)
  set('last')
  quorum.until(() => isWithdrawn(outsider()) && outsider().store.has('mon_config_key', 'last'))

  const isRolledBack = (member: number): boolean => flags[member] === 1
  for (const member of MEMBERS) {
    quorum.crash(member)
    if (flags[MEMBERS.length + member] === 1) quorum.cutPair(member, OUTSIDER)
  }
  for (const member of MEMBERS) quorum.start(member, isRolledBack(member) ? earlier[member] : undefined)
  quorum.until(() => quorum.mon(1).state.paxos.mode.endsWith('.active'))
  assert.equal(quorum.ask(1, { prefix: 'config-key get', key: 'last' }).data, 'kept', 'HeardValuesAreKept')
  const hasWaited = quorum.log.some((line) => line.includes('another monitor has committed'))
  assert.ok(!hasWaited || MEMBERS.some(isRolledBack), 'WaitsOnlyAfterRollBack')
}

export const HANDOVER: Adapter = {
  parameters: (action, _, after) => {
    const ranks = (name: string): readonly number[] => byRank(after.get(name)).map(asInt)
    const members = asItems(after.get('quorum')).map(asInt)
    const outsider = ranks('committed').findIndex((_version, rank) => !members.includes(rank))
    if (action !== 'Elect' || outsider < 0) return []
    const leader = asInt(after.get('leader'))
    const renamed = [leader, ...members.filter((member) => member !== leader)]
    const cuts = asItems(after.get('cuts')).map((pair) => asItems(pair).map(asInt))
    return [
      ...renamed.map((member) => (ranks('accepted')[member] ?? 0) < (ranks('committed')[outsider] ?? 0)),
      ...renamed.map((member) => cuts.some((pair) => pair.includes(member) && pair.includes(outsider))),
    ].map(Number)
  },
  replay: ({ steps }) => {
    const last = steps.findLast((step) => actionOf(step) === 'Elect') ?? assert.fail('no election')
    assert.match(last, /^Elect \d/, 'the last election leaves out no monitor')
    replayActions([last], { Elect: elect })
  },
}
