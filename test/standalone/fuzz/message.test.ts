import assert from 'node:assert/strict'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { ENTITY_TYPE, type EntityTypeName } from '#ceph/codec/type/entity-name.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { Random } from '#tools/harness/random.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer, monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { fixtures } from '../ceph/message/fixture.ts'
import { LoneMonitor } from './lone-monitor.ts'
import { fuzz, FUZZ_FACTOR, mutate } from './runs.ts'

const MESSAGES_PER_CLUSTER = 500

const peerOf = (type: EntityTypeName, caps: string): Peer => {
  const admin = adminPeer(7000)
  const parsed = parseMonCap(caps)
  assert.ok(parsed._tag === 'Right' && admin.identity !== undefined)
  const entityName = { type: ENTITY_TYPE[type], id: 'x' }
  return {
    ...admin,
    type: ENTITY_TYPE[type],
    num: 0n,
    identity: { ...admin.identity, entityName, caps: parsed.right },
  }
}

const PEERS: readonly (readonly [what: string, peer: Peer])[] = [
  ['a client that may nothing', peerOf('client', 'allow command "nothing"')],
  ['a client that may read', peerOf('client', 'allow r')],
  ['the administrator', adminPeer(7001)],
  ['an OSD', peerOf('osd', 'allow profile osd')],
  ['a manager', peerOf('mgr', 'allow profile mgr')],
  ['a metadata server', peerOf('mds', 'allow profile mds')],
]

// Recorded messages have the id of another cluster; most handlers would stop there.
const fromCluster = (raw: RawMessage): RawMessage => {
  const decoded = decodeMessage(raw)
  if (decoded._tag === 'Left' || !('fsid' in decoded.right)) return raw
  return encodeMessage({ ...decoded.right, fsid: FSID }, { tid: raw.tid })
}

const RECORDED = fixtures().map(({ raw }) => fromCluster(raw))

// No recorded stream has the messages that a manager sends to a monitor as its client.
const OF_ACTIVE_MGR = [
  { _tag: 'MMgrConfigure', statsPeriodSeconds: 5, statsThreshold: 5, queries: Buffer.alloc(5) },
  { _tag: 'MMgrCommandReply', result: -2, text: 'no such thing', data: Buffer.from('data') },
  { _tag: 'MCommandReply', result: 0, text: '', data: Buffer.from('data') },
] as const

const damaged = (random: Random, recorded = RECORDED): RawMessage => {
  const raw = random.pick(recorded)
  const front = random.chance(0.9) ? mutate(random, raw.front) : raw.front
  const data = raw.data.length > 0 && random.chance(0.5) ? mutate(random, raw.data) : raw.data
  const version = random.chance(0.05) ? random.below(20) : raw.version
  return { ...raw, front, data, version }
}

describe('a monitor that is sent damaged messages', function () {
  if (FUZZ_FACTOR > 1) this.timeout(0)
  let fresh: LoneMonitor
  before(() => {
    fresh = new LoneMonitor()
  })

  for (const [what, peer] of PEERS)
    it(`by ${what} has no internal error`, () => {
      const connection = fresh.connect(peer)
      const { state } = fresh
      let decoded = 0
      fuzz(`damaged messages by ${what}`, 2000, (random, run) => {
        if (run % MESSAGES_PER_CLUSTER === 0) fresh.state = state
        fresh.forgetSent()
        if (fresh.receive(connection, damaged(random))) decoded++
        // Closing the session is one of the things that it may do.
        if (!fresh.state.sessions.has(connection)) fresh.state = state
        assert.deepEqual(fresh.errors, [])
      })
      assert.ok(decoded > 500, `only ${decoded} could be decoded`)
    })

  it('by the active manager, over the monitor’s own connection to it, has no internal error', () => {
    const connection = 4000
    const client = fresh.connect(adminPeer(7002))
    const session = { addrs: [], connection, reportMs: 0, threshold: 0, declared: new Set<string>() }
    const { mgrClient } = fresh.state
    fresh.state = {
      ...fresh.state,
      mgrClient: { ...mgrClient, session: { ...session, config: Buffer.alloc(0) } },
    }
    const command = { _tag: 'MMonCommand', version: 0n, fsid: FSID, cmd: ['{"prefix":"pg stat"}'] } as const
    fresh.receive(client, encodeMessage({ ...command, data: Buffer.alloc(0) }, { tid: 1n }))
    const tid = fresh.state.mgrClient.commands.lastKey ?? 0n
    const messages = [...OF_ACTIVE_MGR.map((message) => encodeMessage(message, { tid })), ...RECORDED]
    const { state } = fresh
    let replied = 0
    fuzz('damaged messages by the active manager', 2000, (random) => {
      fresh.state = state
      fresh.forgetSent()
      fresh.receive(connection, damaged(random, random.chance(0.8) ? messages.slice(0, 3) : messages))
      if (fresh.state.mgrClient.commands.size === 0) replied++
      assert.deepEqual(fresh.errors, [])
    })
    assert.ok(replied > 100, `only ${replied} were answers`)
  })

  it('by its leader does not crash', () => {
    const peon = new LoneMonitor({}, 3)
    const connection = peon.connect(monPeer(0))
    const { state } = peon
    // Messages of another epoch would be ignored.
    const ofLeader = RECORDED.map((raw) => {
      const decoded = decodeMessage(raw)
      return decoded._tag === 'Right' && decoded.right._tag === 'MMonPaxos'
        ? encodeMessage({ ...decoded.right, epoch: state.election.epoch }, { tid: raw.tid })
        : undefined
    }).filter((raw) => raw !== undefined)
    assert.ok(ofLeader.length > 0)
    let handled = 0
    fuzz('damaged messages by the leader', 2000, (random) => {
      peon.state = state
      peon.forgetSent()
      peon.receive(connection, damaged(random, random.chance(0.7) ? ofLeader : RECORDED))
      if (peon.state.paxos !== state.paxos) handled++
    })
    assert.ok(handled > 50, `only ${handled} changed anything in Paxos`)
  })
})
