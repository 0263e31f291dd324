import assert from 'node:assert/strict'
import { topLines, type Sample } from '#toolkit/cli/cluster/top.ts'

const sample = (atMs: number, commit: number): Sample => ({
  atMs,
  health: 'HEALTH_OK',
  monitors: [
    {
      name: 'a',
      port: 3300,
      state: 'leader',
      status: { name: 'a', rank: 0, state: 'leader', election_epoch: 6, quorum: [0] },
      counters: { mon: { num_sessions: 4, num_elections: 1 }, paxos: { commit } },
    },
    { name: 'b', port: 3301, state: 'not running', status: undefined, counters: undefined },
  ],
})

describe('monclave top', () => {
  it('shows each monitor, and its commits per second since the previous sample', () => {
    assert.deepEqual(topLines(sample(3000, 30), sample(1000, 10)), [
      'HEALTH_OK',
      '',
      'MONITOR  PORT  STATE        QUORUM  COMMITS  PER SECOND  ELECTIONS  SESSIONS',
      'mon.a    3300  leader       1 of 2  30       10.0        1          4',
      'mon.b    3301  not running',
    ])
  })

  it('has one line for each health check', () => {
    const health = 'HEALTH_WARN 1/3 mons down, quorum b,c; 1 osds down'
    assert.deepEqual(topLines({ ...sample(1000, 10), health }, undefined).slice(0, 3), [
      'HEALTH_WARN 1/3 mons down, quorum b,c',
      '            1 osds down',
      '',
    ])
  })

  it('shows no rate in the first sample, nor after a monitor’s counter was reset', () => {
    for (const before of [undefined, sample(1000, 50)])
      assert.match(topLines(sample(3000, 30), before)[3] ?? '', /1 of 2 {2}30 {19}1 /)
  })
})
