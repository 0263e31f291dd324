import assert from 'node:assert/strict'
import type { ConnectionReport } from '#ceph/codec/type/connection-tracker.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { addMon, monInfo, replaceMon } from '#ceph/map/mon-map/edit.ts'
import { ELECTION_STRATEGY, EMPTY_MON_MAP, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { emptyOsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'
import { leaderHealth } from '#service/health/checks.ts'
import { netsplitHealth, updateNetsplits } from '#service/health/netsplit.ts'
import { INITIAL_OSDMAP_STATE } from '#service/osdmap/state.ts'
import { testContext } from '#tools/harness/service/context.ts'

const NOW = Date.UTC(2026, 0, 2)

const monmapAt = (places: readonly string[]): MonMap =>
  ['a', 'b', 'c'].reduce<MonMap>(
    (map, name, i) => {
      const crushLoc = new Map(places[i] === undefined ? [] : [['datacenter', places[i]]])
      return addMon(map, { ...monInfo(name, []), crushLoc, timeAdded: utimeOfMs(NOW - 100_000) })
    },
    { ...EMPTY_MON_MAP, created: utimeOfMs(0), strategy: ELECTION_STRATEGY.connectivity },
  )

const report = (rank: number, deaf: readonly number[]): readonly [number, ConnectionReport] => [
  rank,
  {
    ...{ rank, epoch: 1, version: 1n, history: new Map() },
    current: new Map([0, 1, 2].filter((peer) => peer !== rank).map((peer) => [peer, !deaf.includes(peer)])),
  },
]

/** Ranks 1 and 2 cannot reach each other. */
const splitContext = (places: readonly string[] = []): Context => {
  const context = testContext({}, { release: RELEASE.tentacle, monmap: monmapAt(places), now: NOW })
  const reports = new Map([report(0, []), report(1, [2]), report(2, [1])])
  return {
    ...context,
    quorum: { ...context.quorum, ranks: [0, 1, 2], sinceMs: NOW - 100_000 },
    connections: { ...context.connections, reports },
  }
}

const detailAfter = (context: Context, ms: number): readonly string[] => {
  const since = updateNetsplits(context, new Map())
  const later = { ...context, steadyMs: context.steadyMs + ms }
  return netsplitHealth(later, updateNetsplits(later, since)).flatMap(([, check]) => check.detail)
}

describe('monitors that cannot reach each other', () => {
  it('are reported as a netsplit after mon_netsplit_grace_period', () => {
    assert.deepEqual(detailAfter(splitContext(), 9000), [])
    assert.deepEqual(detailAfter(splitContext(), 9001), ['Netsplit detected between mon.b and mon.c'])
  })

  it('are reported by location when no monitors of the two locations reach each other', () => {
    assert.deepEqual(detailAfter(splitContext(['dc1', 'dc2', 'dc3']), 9001), [
      'Netsplit detected between dc2 and dc3',
    ])
    assert.deepEqual(detailAfter(splitContext(['dc1', 'dc1', 'dc3']), 9001), [
      'Netsplit detected between mon.b and mon.c',
    ])
  })

  it('are reported while another monitor is down, which does not count for its location', () => {
    const context = splitContext(['dc1', 'dc2', 'dc3'])
    const monmap = addMon(context.monmap, { ...monInfo('d', []), crushLoc: new Map([['datacenter', 'dc3']]) })
    assert.deepEqual(detailAfter({ ...context, monmap }, 9001), ['Netsplit detected between dc2 and dc3'])
  })

  it('are reported by the highest CRUSH type of their locations', () => {
    const context = splitContext()
    const monmap = ['b', 'c'].reduce(
      (map, name) =>
        replaceMon(map, {
          ...monInfo(name, []),
          crushLoc: new Map(['host', 'room', 'unknown'].map((type) => [type, `${type}-${name}`])),
        }),
      context.monmap,
    )
    const osdmap = { ...INITIAL_OSDMAP_STATE, map: emptyOsdMap(defaultCrushMap()) }
    assert.deepEqual(detailAfter({ ...context, monmap, services: { ...context.services, osdmap } }, 9001), [
      'Netsplit detected between room-b and room-c',
    ])
  })

  it('are not reported in a cluster of an older release', () => {
    assert.deepEqual(detailAfter({ ...splitContext(), release: RELEASE.reef }, 9001), [])
  })
})

it('in release 20, a missing monitor raises MON_DOWN, unless it was just added or the leader has just started', () => {
  const isMissed = (quorumSec: number, nowMs = NOW, uptimeSec = 0): boolean => {
    const context = splitContext()
    const quorum = { ...context.quorum, ranks: [0, 1], sinceMs: nowMs - 1000 * quorumSec }
    const startedMs = nowMs - 1000 * uptimeSec
    return leaderHealth({ ...context, quorum, now: nowMs, steadyMs: nowMs, startedMs }).has('MON_DOWN')
  }
  assert.deepEqual(
    [isMissed(61), isMissed(59, NOW + 200_000), isMissed(61, NOW + 200_000)],
    [false, false, true],
  )
  assert.deepEqual([isMissed(0, NOW + 200_000, 59), isMissed(0, NOW + 200_000, 61)], [false, true])
})

it('MON_DOWN counts a monitor that was just added, once another one is down', () => {
  const context = splitContext()
  const monmap = addMon(context.monmap, { ...monInfo('d', []), timeAdded: utimeOfMs(NOW + 200_000) })
  const quorum = { ...context.quorum, ranks: [0, 1] }
  const check = leaderHealth({ ...context, monmap, quorum, now: NOW + 200_000 }).get('MON_DOWN')
  assert.deepEqual([check?.summary, check?.count, check?.detail.length], ['2/4 mons down, quorum a,b', 2n, 1])
})
