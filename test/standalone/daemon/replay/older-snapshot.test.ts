import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { Table } from '#base/table.ts'
import { printFinding } from '#daemon/replay/describe.ts'
import { namesOfVersion } from '#daemon/replay/older-names.ts'
import { RecordedDisk } from '#daemon/replay/recorded-disk.ts'
import { firstDifference, encodeSnapshot, restoreState } from '#daemon/replay/snapshot.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { NO_PEERS } from '#monitor/detection/peer/state.ts'
import { claimToShow } from '#service/message/sender.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { replayed } from '#tools/replay/recording.ts'

describe('the state in a recording of an older version', () => {
  it('gets the fields that subscriptions have now', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.wait(5000)
    const { state } = quorum.mon(0)
    const older = { ...state, unsent: { to: {}, next: 5 } } as unknown as MonitorState
    const read = restoreState(
      Buffer.concat([...encodeSnapshot(older, [])]),
      new RecordedDisk(),
      namesOfVersion('0.2.0'),
    )
    assert.ok(E.isRight(read))
    assert.deepEqual([read.right.subscribersToUpdate.next, read.right.sendQueues.bySession.size], [5, 0])
  })

  // Version 0.5.0 has recorded this file in the in-memory quorum, while mon.c was outside the quorum and fetched its values in batches.
  it('opens although it has a mode that no longer exists, and the first step that differs is named', () => {
    const { findings } = replayed([fixture('replay/follower-0.5.0.recording')])
    const told = findings.map((finding) => `${finding.number} ${printFinding(finding)}`)
    assert.match(told[0] ?? '', /^0 differs in its /)
    assert.doesNotMatch(told.join(), /fails|cannot read/)
  })

  it('keeps the times of the beacons of managers, MDSs and gateways', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.wait(5000)
    const { state } = quorum.mon(0)
    const { mgr, mdsmap, nvmeofgw } = state.pendings!
    const beacons = new Map([7n, 8n].map((gid) => [gid, 100 * Number(gid)]))
    const leaderState = { beacons, heardGids: new Set([7n]), inherited: new Map([[8n, 50]]), tickMs: 900 }
    const groups = new Map([['g', { checkedMs: 900, contacts: new Map([['gw', { heardMs: 600 }]]) }]])
    const pendings = {
      ...{ ...state.pendings, mgr: { ...mgr, leaderState }, mdsmap: { ...mdsmap, leaderState } },
      nvmeofgw: { ...nvmeofgw, leaderState: groups },
    }
    const older = { ...state, pendings } as unknown as MonitorState
    const read = restoreState(Buffer.concat([...encodeSnapshot(older, [])]), new RecordedDisk())
    assert.ok(E.isRight(read))
    const restored = read.right.pendings!
    for (const { leaderState: table } of [restored.mgr, restored.mdsmap])
      assert.deepEqual(
        [...table.watches.values()],
        [{ atMs: 700 }, { atMs: 800, isAssumed: true, unheardSinceMs: 50 }],
      )
    assert.equal(restored.mdsmap.leaderState.hearing.lastMs, 800)
    assert.deepEqual(restored.nvmeofgw.leaderState?.get('g')?.contacts.get('gw'), { watch: { atMs: 600 } })
  })

  it('gets a failure detector that knows nothing yet', () => {
    const quorum = new SimulatedQuorum({ size: 2, seed: 1 })
    quorum.startAll()
    quorum.wait(5000)
    const { peers: _peers, ...state } = quorum.mon(0).state
    const older = { ...state, liveness: { unreachable: new Set(['b']) }, links: { roundsLeft: 3 } }
    const recorded = Buffer.concat([...encodeSnapshot(older as unknown as MonitorState, [])])
    const read = restoreState(recorded, new RecordedDisk())
    assert.ok(E.isRight(read))
    assert.deepEqual(read.right.peers, NO_PEERS)
    assert.equal(firstDifference(quorum.mon(0).state, recorded), undefined)
  })

  it('gets a sender for each session, from its claimed name and its key', () => {
    const quorum = new SimulatedQuorum({ size: 2, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.client(0, peerOf(3))
    quorum.client(0, { ...peerOf(4), num: 5n })
    const { state } = quorum.mon(0)
    const sessions = Table.of(
      [...state.sessions].map(([id, { sender: _sender, claimed, ...rest }]) => {
        const { type: peerType, num } = claimToShow(claimed)
        return [id, { ...rest, peerType, num }] as const
      }),
    )
    const older = { ...state, sessions } as unknown as MonitorState
    const read = restoreState(Buffer.concat([...encodeSnapshot(older, [])]), new RecordedDisk())
    assert.ok(E.isRight(read))
    assert.deepEqual([...read.right.sessions], [...state.sessions])
    assert.deepEqual(
      [...read.right.sessions.values()].map(({ sender }) => sender),
      [{ kind: 'mon', rank: 1 }, { kind: 'osd', id: 3 }, { kind: 'client' }],
    )
  })
})
