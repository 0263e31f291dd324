import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { withEntry } from '#base/ordered.ts'
import { encodeConnectionTracker } from '#ceph/codec/type/connection-tracker.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { monInfo } from '#ceph/map/mon-map/edit.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import { ELECTION_OP, type MMonElection } from '#ceph/message/mon-election.ts'
import { PAXOS_OP, type MMonPaxos } from '#ceph/message/mon-paxos.ts'
import { MON_PING_OP } from '#ceph/message/mon-ping.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import { paxosMessage } from '#consensus/paxos/message.ts'
import type { MonitorState, Owner } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { newConnectionTracker } from '#monitor/quorum/election/connection-tracker.ts'
import { startElection } from '#monitor/quorum/election/election.ts'
import { enterPhase } from '#monitor/quorum/phase.ts'
import { runTask, step } from '#monitor/step.ts'
import { fixtures } from '#test/standalone/ceph/message/fixture.ts'
import { Random } from '#tools/harness/random.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer, monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const ENTROPY = Buffer.alloc(32, 5)
const CONNECTION = 999
const U32_MAX = 0xffff_ffff
const U64_MAX = 2n ** 64n - 1n
const NOTHING = Buffer.alloc(0)

const formed = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(15_000)
  return quorum
}

/** A monitor of a formed quorum with one more connection, to another monitor or to a client. */
const withPeer = (quorum: SimulatedQuorum, index: number, from: number | 'client'): MonitorState => {
  const { state } = quorum.mon(index)
  const peer = from === 'client' ? adminPeer(1) : monPeer(from)
  const ready = { _tag: 'ConnectionReady' as const, connection: CONNECTION, peer }
  return step(state, { ...ready, ...stampAt(quorum.now), entropy: ENTROPY })[0]
}

const receive = (quorum: SimulatedQuorum, state: MonitorState, raw: RawMessage): MonitorState => {
  const message = decodeMessage(raw)
  if (E.isLeft(message)) return state
  return step(state, {
    _tag: 'MessageReceived',
    connection: CONNECTION,
    raw,
    message: message.right,
    ...stampAt(quorum.now),
    entropy: ENTROPY,
  })[0]
}

const send = (quorum: SimulatedQuorum, state: MonitorState, message: Message): MonitorState =>
  receive(quorum, state, encodeMessage(message, { tid: 1n }))

const fromCluster = (raw: RawMessage): RawMessage => {
  // Recorded messages have the id of another cluster; most handlers would stop there.
  const decoded = decodeMessage(raw)
  if (E.isLeft(decoded) || !('fsid' in decoded.right)) return raw
  return encodeMessage({ ...decoded.right, fsid: FSID }, { tid: raw.tid })
}

describe('a monitor survives', () => {
  let quorum: SimulatedQuorum
  before(() => {
    quorum = formed()
  })

  const everybody: readonly (readonly [index: number, from: number | 'client'])[] = [
    [0, 2],
    [1, 0],
    [1, 2],
    [0, 'client'],
    [1, 'client'],
  ]

  it('every kind of message recorded in another cluster', () => {
    for (const [index, from] of everybody)
      for (const { raw } of fixtures())
        for (const variant of [raw, fromCluster(raw)]) receive(quorum, withPeer(quorum, index, from), variant)
  })

  it('every kind of message one after the other', () => {
    for (const [index, from] of everybody) {
      let state = withPeer(quorum, index, from)
      for (const { raw } of fixtures()) state = receive(quorum, state, fromCluster(raw))
    }
  })

  it('every kind of message while it probes, elects, copies a store or shuts down', () => {
    const lone = new SimulatedQuorum({ size: 3, seed: 1 })
    lone.start(0)
    const probing = withPeer(lone, 0, 1)
    const after = (task: (turn: Turn<Owner>) => void): MonitorState => {
      const turn = new Turn<Owner>(probing, { ...stampAt(lone.now), entropy: ENTROPY })
      task(turn)
      for (let next = turn.nextTask(); next !== undefined; next = turn.nextTask()) runTask(turn, next)
      return turn.state
    }
    const phases = [
      probing,
      after(startElection),
      after((turn) => {
        enterPhase(turn, 'SyncStart')
        turn.defer({ _tag: 'SyncStart', provider: monPeer(1).addrs, full: false })
      }),
      { ...probing, phase: 'shutdown' as const },
    ]
    assert.deepEqual(
      phases.map(({ phase }) => phase),
      ['probing', 'electing', 'synchronizing', 'shutdown'],
    )
    for (const phase of phases) {
      let state = phase
      for (const { raw } of fixtures()) {
        receive(quorum, phase, fromCluster(raw))
        state = receive(quorum, state, fromCluster(raw))
      }
    }
  })

  it('messages with damaged bytes', () => {
    const random = new Random(7)
    for (const [index, from] of everybody) {
      const state = withPeer(quorum, index, from)
      for (const { raw } of fixtures()) {
        const { front, ...rest } = fromCluster(raw)
        for (let i = 0; i < 12 && front.length > 0; i++) {
          const damaged = Buffer.from(front)
          damaged[random.below(front.length)] = random.chance(0.3) ? 255 : random.below(256)
          receive(quorum, state, { ...rest, front: damaged })
        }
      }
    }
  })
})

describe('a peer monitor that sends invalid messages', () => {
  let quorum: SimulatedQuorum
  before(() => {
    quorum = formed()
  })

  const election = (fields: Partial<MMonElection>): MMonElection => {
    const { state } = quorum.mon(0)
    return {
      _tag: 'MMonElection',
      fsid: FSID,
      op: ELECTION_OP.PROPOSE,
      epoch: state.election.epoch + 1,
      monmapBytes: monMapBytes(state.monmap),
      quorum: new Set(),
      quorumFeatures: 0n,
      sharing: NOTHING,
      monFeatures: 0n,
      metadata: new Map(),
      release: 16,
      scoring: NOTHING,
      strategy: 1,
      ...fields,
    }
  }

  const paxos = (fields: Partial<MMonPaxos>): MMonPaxos => {
    const { election: own, paxos: machine } = quorum.mon(0).state
    const { firstCommitted, lastCommitted, acceptedPn: pn } = machine.stored
    return {
      ...paxosMessage(own.epoch, PAXOS_OP.COLLECT, 0, { firstCommitted, lastCommitted, pn }),
      ...fields,
    }
  }

  it('cannot exhaust a monitor’s election epochs', () => {
    for (const epoch of [U32_MAX, U32_MAX - 1, U32_MAX - 2, 2 ** 31 + 1]) {
      const state = withPeer(quorum, 1, 0)
      const after = send(quorum, state, election({ epoch }))
      assert.equal(after.election.epoch, state.election.epoch)
      send(quorum, state, election({ op: ELECTION_OP.ACK, epoch }))
    }
  })

  it('cannot win an election with an invalid quorum', () => {
    const calling = send(quorum, withPeer(quorum, 1, 0), election({}))
    assert.equal(calling.phase, 'electing')
    const epoch = calling.election.epoch + 1
    for (const members of [[], [0], [0, 2], [1, 2], [0, 1, 7], [-1, 0, 1], [0, 1, 200]]) {
      const after = send(
        quorum,
        calling,
        election({ op: ELECTION_OP.VICTORY, epoch, quorum: new Set(members) }),
      )
      assert.equal(after.phase, 'electing', members.join())
    }
    const won = election({ op: ELECTION_OP.VICTORY, epoch, quorum: new Set([0, 1]) })
    assert.equal(send(quorum, calling, won).phase, 'peon')
  })

  it('cannot exhaust a monitor’s proposal numbers or versions', () => {
    const huge = { pn: U64_MAX, uncommittedPn: U64_MAX, lastCommitted: U64_MAX, firstCommitted: U64_MAX }
    for (const op of Object.values(PAXOS_OP))
      for (const [name, value] of Object.entries(huge))
        for (const [index, from] of [
          [1, 0],
          [0, 1],
        ] as const) {
          const after = send(quorum, withPeer(quorum, index, from), paxos({ op, [name]: value }))
          assert.ok(after.paxos.stored.acceptedPn < 2n ** 62n)
        }
  })

  it('cannot make a monitor accept an invalid monmap, or one of another cluster', () => {
    const { monmap } = quorum.mon(0).state
    const many = Array.from({ length: 101 }, (_, i) => `m${i}`)
    const maps = [
      { ...monmap, epoch: 50, ranks: [] },
      { ...monmap, epoch: 50, ranks: ['a', 'a', 'a'] },
      { ...monmap, epoch: 50, fsid: '11111111-2222-3333-4444-555555555555' },
      {
        ...monmap,
        epoch: 50,
        ranks: many,
        mons: new Map(many.map((name) => [name, monInfo(name, monPeer(0).addrs)])),
      },
    ]
    for (const map of maps) {
      const state = withPeer(quorum, 1, 0)
      const after = send(quorum, state, election({ monmapBytes: monMapBytes(map) }))
      assert.equal(after.monmap.epoch, monmap.epoch)
    }
  })

  it('cannot crash a monitor with an unknown leader, or make it record versions that it did not copy', () => {
    const probing = step(withPeer(quorum, 1, 0), {
      _tag: 'TimerFired',
      timer: 'lease',
      ...stampAt(quorum.now),
      entropy: ENTROPY,
    })[0]
    assert.equal(probing.phase, 'probing')
    const probe = {
      _tag: 'MMonProbe' as const,
      fsid: FSID,
      op: PROBE_OP.REPLY,
      name: 'a',
      quorum: new Set([0, 2]),
      monmapBytes: monMapBytes(probing.monmap),
      hasEverJoined: true,
      paxosFirstVersion: 1n,
      paxosLastVersion: 1n,
      requiredFeatures: 0n,
      release: 16,
      leader: -7,
    }
    send(quorum, probing, probe)
    const map = { ...probing.monmap, mons: withEntry(probing.monmap.mons, 'x', monInfo('x', [])) }
    send(quorum, probing, { ...probe, monmapBytes: monMapBytes(map) })

    for (const paxosFirstVersion of [1n, 10_000n]) {
      const syncing = send(quorum, probing, { ...probe, paxosFirstVersion, paxosLastVersion: 20_000n })
      assert.equal(syncing.phase, 'synchronizing')
      const sync = { _tag: 'MMonSync' as const, cookie: 5n, lastKey: ['', ''] as const, chunk: NOTHING }
      const begun = send(quorum, syncing, { ...sync, op: SYNC_OP.COOKIE, lastCommitted: 0n })
      const chunk = transactionBytes(transactionOf([]))
      for (const op of [SYNC_OP.CHUNK, SYNC_OP.LAST_CHUNK]) {
        const after = send(quorum, begun, { ...sync, op, chunk, lastCommitted: U64_MAX })
        assert.ok(after.store.u64('paxos', 'last_committed') < 20_000n)
      }
    }
  })

  it('cannot fill a monitor’s memory with scores of ranks that do not exist', () => {
    const tracker = newConnectionTracker(0, 100)
    const own = tracker.reports.get(0)!
    const ranks = Array.from({ length: 1000 }, (_, i) => i)
    const bloated = {
      ...tracker,
      reports: new Map(
        ranks.map((rank) => [
          rank,
          { ...own, rank, version: 9_000_000n, epoch: 9000, history: new Map(ranks.map((r) => [r, 1])) },
        ]),
      ),
    }
    const after = send(quorum, withPeer(quorum, 1, 0), {
      _tag: 'MMonPing',
      op: MON_PING_OP.PING,
      stamp: { sec: 1, nsec: 0 },
      tracker: toBytes((w) => encodeConnectionTracker(w, bloated)),
    })
    assert.deepEqual([...after.tracker.reports.keys()].sort(), [0, 1, 2])
    for (const { history } of after.tracker.reports.values()) assert.ok(history.size <= 3)
  })
})
