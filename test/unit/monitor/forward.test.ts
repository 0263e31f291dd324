/** A peon of Ceph sends a request again after an election, without the name of its sender. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '../../../src/base/assert.ts'
import { entityAddr, type EntityAddrvec } from '../../../src/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityNumber, parseEntityName } from '../../../src/codec/type/entity-name.ts'
import { decodeMessage, encodeMessage, type Message } from '../../../src/message/message.ts'
import { POOL_OP } from '../../../src/message/pool-op.ts'
import { messageOf } from '../../../tools/harness/contract/message.ts'
import { type Fields, OPTIONS, POOL_OP_PREFIX } from '../../../tools/harness/contract/workload.ts'
import { FSID } from '../../../tools/harness/service/context.ts'
import { beaconOf } from '../../../tools/harness/service/managers.ts'
import { addrOf, bootOf } from '../../../tools/harness/service/osds.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const PEON = 1
const WRITER = 'allow rw, allow command "config-key set"'

interface From {
  /** Absent when the peon sends the request again. */
  readonly name?: string
  readonly caps: string
  readonly src?: EntityNumber
  readonly addrs?: EntityAddrvec
}

const resultOf = (reply: Message | undefined): number | undefined =>
  reply?._tag === 'MMonCommandAck' ? reply.result : undefined

/** A quorum with these keys and their capabilities for monitors. */
const clusterWith = (keys: Readonly<Record<string, string>>) => {
  const quorum = new SimulatedQuorum({ size: 2, seed: 1, options: OPTIONS })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1))
  const admin = quorum.client(LEADER)
  const added = Object.entries(keys).map(([entity, caps]) =>
    admin.command({ prefix: 'auth add', entity, caps: ['mon', caps] }),
  )
  quorum.until(() => added.every((one) => admin.replies(one)[0]?.result === 0))
  const replies = new Map<bigint, Message | undefined>()
  quorum.watchers.push({
    sent: (_mon, m) => {
      if (m._tag === 'MRoute')
        replies.set(m.tid, m.embedded && E.getOrElseW(() => assert.fail())(decodeMessage(m.embedded.message)))
    },
  })
  let tid = 1_000_000n
  /** The leader's reply, if the request has one. */
  const forward = (from: From, request: Message): Message | undefined => {
    const { src = { type: ENTITY_TYPE.client, num: -1n }, addrs = [entityAddr('any', '10.0.0.9', 0, 77)] } =
      from
    const message: Message = {
      _tag: 'MForward',
      tid: ++tid,
      clientType: src.type,
      clientAddrs: addrs,
      clientSocketAddr: entityAddr('none', '10.0.0.9', 0),
      clientCaps: from.caps,
      embedded: { src, message: encodeMessage(request, { tid: 1n }) },
      conFeatures: 0n,
      entityName: parseEntityName(from.name ?? '') ?? { type: 0, id: '' },
    }
    const leader = quorum.mon(LEADER)
    const connection = expectDefined(leader.peers.get(PEON), 'a connection')
    quorum.happen(leader, {
      _tag: 'MessageReceived',
      connection,
      message,
      raw: encodeMessage(message, { tid: 0n }),
    })
    quorum.until(() => replies.has(tid))
    // What follows the reply, such as the audit line, is committed too.
    quorum.wait(1500)
    return replies.get(tid)
  }
  const read = (fields: Fields): string => quorum.ask(LEADER, fields).data
  return { quorum, forward, read }
}

describe('a write that a peon of Ceph sends again without a name', () => {
  const A = { name: 'client.a', caps: WRITER }
  const NAMELESS = { caps: WRITER }
  const KEYS = { 'client.a': WRITER, 'client.b': WRITER, 'client.c': 'allow *' }

  /** Whether the same write of `second` runs after that of `first`. */
  const runsAgain = (
    first: From,
    second: From,
    keys: Readonly<Record<string, string>> = KEYS,
    val = 'old',
  ) => {
    const { quorum, forward, read } = clusterWith(keys)
    const write = messageOf({ prefix: 'config-key set', key: 'k', val })
    assert.equal(resultOf(forward(first, write)), 0)
    quorum.ask(LEADER, { prefix: 'config-key set', key: 'k', val: 'newer' })
    assert.equal(resultOf(forward(second, write)), 0)
    return read({ prefix: 'config-key get', key: 'k' }) !== 'newer'
  }

  it('runs once, whichever copy comes first', () => {
    assert.equal(runsAgain(A, NAMELESS), false)
    assert.equal(runsAgain(NAMELESS, A), false)
    assert.equal(runsAgain(NAMELESS, NAMELESS), false)
  })

  it('is not mistaken for a write by a key with other capabilities, nor is a named write mistaken for one of another name', () => {
    assert.equal(runsAgain(A, { caps: 'allow *' }), true)
    assert.equal(runsAgain(NAMELESS, { name: 'client.c', caps: 'allow *' }), true)
    assert.equal(runsAgain(A, { ...A, name: 'client.b' }), true)
  })

  it('is recognized as long as at most 64 keys have its capabilities, and one copy of it per key totals at most 1 MiB', () => {
    const alike = (count: number) => ({
      'client.a': WRITER,
      ...Object.fromEntries(Array.from({ length: count - 1 }, (_, i) => [`client.${i}`, WRITER])),
    })
    assert.equal(runsAgain(A, NAMELESS, alike(64), 'x'.repeat(16_000)), false)
    assert.equal(runsAgain(A, NAMELESS, alike(64), 'x'.repeat(17_000)), true)
    assert.equal(runsAgain(A, NAMELESS, alike(65)), true)
  })

  it('may create an RBD snapshot, which the peon has allowed', () => {
    const { quorum, forward } = clusterWith({ 'client.a': 'profile rbd' })
    quorum.ask(LEADER, { prefix: 'osd pool create', pool: 'p', pg_num: 1 })
    const snap = messageOf({ prefix: POOL_OP_PREFIX, op: POOL_OP.CREATE_UNMANAGED_SNAP, pool: 1, snapId: 0 })
    const codes = [{ name: 'client.a' }, {}].map((name) => {
      const reply = forward({ ...name, caps: 'profile rbd' }, snap)
      return reply?._tag === 'MPoolOpReply' && Math.abs(reply.code)
    })
    assert.deepEqual(codes, [1, 0])
  })
})

describe('a daemon’s message that a peon of Ceph sends again without a name', () => {
  const OSD = { src: { type: ENTITY_TYPE.osd, num: 0n }, addrs: [addrOf(0, 0)] }
  const MGR = { src: { type: ENTITY_TYPE.mgr, num: 4100n }, caps: 'allow profile mgr' }

  it('counts as an OSD’s message only if it has the capabilities of that OSD’s key', () => {
    const { quorum, forward, read } = clusterWith({ 'osd.0': 'allow profile osd', 'client.a': 'allow rwx' })
    quorum.ask(LEADER, { prefix: 'osd create' })
    forward({ ...OSD, caps: 'allow rwx' }, bootOf(0))
    assert.match(read({ prefix: 'osd dump' }), /^osd.0 down/m)
    forward({ ...OSD, caps: 'allow profile osd' }, bootOf(0))
    assert.match(read({ prefix: 'osd dump' }), /^osd.0 up/m)
  })

  it('does not get the private keys of the OSD that it claims to be, nor its name in the audit log', () => {
    const { forward, read } = clusterWith({ 'osd.0': 'allow profile osd' })
    const write = messageOf({ prefix: 'config-key set', key: 'daemon-private/osd.0/k', val: 'v' })
    assert.equal(resultOf(forward({ ...OSD, caps: 'allow profile osd' }, write)), -13)
    forward({ ...OSD, caps: 'allow profile osd' }, messageOf({ prefix: 'osd set', key: 'noout' }))
    assert.match(read({ prefix: 'log last', channel: 'audit' }), /from='osd.0 ' entity='' .*noout/)
  })

  it('has its log lines kept if the key that they name has the sender’s capabilities', () => {
    const { forward, read } = clusterWith({ 'mgr.x': MGR.caps, 'client.a': WRITER })
    const entries = ['mgr.x', 'client.a'].map((name, i) => ({
      name: expectDefined(parseEntityName(name), name),
      rank: MGR.src,
      addrs: [],
      stamp: { sec: 1, nsec: 0 },
      seq: BigInt(i),
      prio: 1,
      msg: `a line of ${name}`,
      channel: 'cluster',
    }))
    assert.equal(forward(MGR, { _tag: 'MLog', version: 0n, fsid: FSID, entries })?._tag, 'MLogAck')
    assert.deepEqual(read({ prefix: 'log last' }).match(/a line of .*/g), ['a line of mgr.x'])
  })

  it('is dropped without a refusal in the log if it is a beacon, which the daemon repeats', () => {
    const { quorum, forward } = clusterWith({ 'mgr.x': MGR.caps })
    forward(MGR, beaconOf('x', 4100n))
    assert.deepEqual(
      quorum.log.filter((line) => line.includes('refused')),
      [],
    )
    assert.equal(quorum.mon(LEADER).state.services.mgr.map.activeName, '')
    forward({ ...MGR, name: 'mgr.x' }, beaconOf('x', 4100n))
    assert.equal(quorum.mon(LEADER).state.services.mgr.map.activeName, 'x')
  })
})
