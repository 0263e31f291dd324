import assert from 'node:assert/strict'
import { Clocks } from '#conformance/cli/clocks.ts'
import { TraceReader } from '#conformance/cli/trace-reader.ts'
import { hasDisjointPeers, MonitorSurvey } from '#conformance/cli/trace-survey.ts'

/** `members` has one letter for each monitor of its quorums. */
const traced = (name: string, members: string, fromMs: number, untilMs: number): MonitorSurvey =>
  Object.assign(new MonitorSurvey(new TraceReader(name, [])), { members: new Set(members), fromMs, untilMs })

const areDisjoint = (...monitors: readonly MonitorSurvey[]): boolean =>
  hasDisjointPeers({ monitors, clocks: new Clocks() })

describe('the traces of two monitors', () => {
  const [a, b] = [traced('a', 'abd', 0, 100), traced('b', 'ab', 0, 40)]

  it('need no period in common if one has replaced the other', () =>
    assert.equal(areDisjoint(a, b, traced('d', 'ad', 50, 100)), false))

  it('need none if the replacement has joined while the monmap still listed the lost monitor', () => {
    const d = traced('d', '', 50, 100)
    const step = {
      node: 'd',
      n: 1,
      machine: 'paxos',
      action: 'Checkpoint',
      args: {},
      before: {},
      out: [],
    } as const
    d.add({ ...step, after: { quorum: [0, 2] }, monmap: { epoch: 2, ranks: ['a', 'b', 'd'] } }, new Clocks())
    assert.deepEqual([[...d.members], areDisjoint(a, b, d)], [['a', 'd'], false])
  })

  it('need one if either was in a quorum with the other', () =>
    assert.equal(areDisjoint(a, b, traced('d', 'abd', 50, 100)), true))
})
