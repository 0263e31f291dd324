/** A peon of Ceph sends a request again after an election, without the name of its sender. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { entityAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityNumber, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { KERNEL_FEATURES } from '#test/standalone/io/net/legacy-session.ts'
import { messageOf } from '#tools/harness/contract/message.ts'
import { type Fields, OPTIONS, POOL_OP_PREFIX } from '#tools/harness/contract/workload.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { addrOf, bootOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const PEON = 1
const WRITER = 'allow rw, allow command "config-key set"'

interface From {
  /** Absent when the peon sends the request again. */
  readonly name?: string
  readonly caps: string
  readonly src?: EntityNumber
  readonly addrs?: EntityAddrvec
  readonly features?: bigint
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
      conFeatures: from.features ?? FEATURES_16,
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

/** Whether the reply is a monmap with only the leader, which makes the sender leave the peon and repeat its request. */
const isRedirect = (reply: Message | undefined): boolean =>
  reply?._tag === 'MMonMap' && decoded(decodeMonMap, reply.monmapBytes).ranks.join() === 'a'

describe('a write that a peon of Ceph sends again without a name', () => {
  const A = { name: 'client.a', caps: WRITER }
  const NAMELESS = { caps: WRITER }
  const KEYS = { 'client.a': WRITER, 'client.b': WRITER }
  const WRITE = messageOf({ prefix: 'config-key set', key: 'k', val: 'old' })
  const GET = { prefix: 'config-key get', key: 'k' }

  it('does not run, and runs when its sender repeats it with its name', () => {
    const { forward, read } = clusterWith(KEYS)
    assert.ok(isRedirect(forward(NAMELESS, WRITE)))
    assert.equal(read(GET), '')
    assert.equal(resultOf(forward(A, WRITE)), 0)
    assert.equal(read(GET), 'old')
  })

  it('runs each time that it comes with a name, because such a peon omits the global id', () => {
    const { quorum, forward, read } = clusterWith(KEYS)
    assert.equal(resultOf(forward(A, WRITE)), 0)
    quorum.ask(LEADER, { prefix: 'config-key set', key: 'k', val: 'newer' })
    assert.ok(isRedirect(forward(NAMELESS, WRITE)))
    assert.equal(read(GET), 'newer')
    assert.equal(resultOf(forward(A, WRITE)), 0)
    assert.equal(read(GET), 'old')
  })

  it('creates no RBD snapshot, which needs the capabilities of a name for OSDs', () => {
    const { quorum, forward } = clusterWith({ 'client.a': 'profile rbd' })
    quorum.ask(LEADER, { prefix: 'osd pool create', pool: 'p', pg_num: 1 })
    const snap = messageOf({ prefix: POOL_OP_PREFIX, op: POOL_OP.CREATE_UNMANAGED_SNAP, pool: 1, snapId: 0 })
    for (const features of [FEATURES_16, KERNEL_FEATURES])
      assert.ok(isRedirect(forward({ caps: 'profile rbd', features }, snap)))
  })

  it('runs with the capabilities alone if it is a kernel’s `osd blocklist`, because a kernel would not repeat it', () => {
    const { forward, read } = clusterWith({})
    const block = messageOf({ prefix: 'osd blocklist', blocklistop: 'add', addr: '10.0.0.1:0/5' })
    const kernel = { caps: 'profile rbd', features: KERNEL_FEATURES }
    assert.ok(isRedirect(forward({ ...kernel, features: FEATURES_16 }, block)))
    assert.ok(isRedirect(forward({ ...kernel, caps: WRITER }, WRITE)))
    assert.equal(resultOf(forward({ ...kernel, caps: 'allow r' }, block)), -13)
    assert.equal(resultOf(forward(kernel, block)), 0)
    assert.match(read({ prefix: 'osd blocklist ls' }), /^10.0.0.1:0\/5 /)
    assert.match(read({ prefix: 'log last', channel: 'audit' }), /entity='' .*blocklist.*finished/)
  })
})

describe('a daemon’s message that a peon of Ceph sends again without a name', () => {
  const OSD = { src: { type: ENTITY_TYPE.osd, num: 0n }, addrs: [addrOf(0, 0)], caps: 'allow profile osd' }
  const MGR = { src: { type: ENTITY_TYPE.mgr, num: 4100n }, caps: 'allow profile mgr' }
  const logOf = (name: string, rank: EntityNumber, msg: string): Message => {
    const stamp = { sec: 1, nsec: 0 }
    const entry = { name: expectDefined(parseEntityName(name), name), rank, addrs: [], stamp, prio: 1, msg }
    return { _tag: 'MLog', version: 0n, fsid: FSID, entries: [{ ...entry, seq: 1n, channel: 'cluster' }] }
  }

  it('does not count as that of the OSD that it claims to be, until that OSD repeats it', () => {
    const { quorum, forward, read } = clusterWith({ 'osd.0': OSD.caps, 'osd.1': OSD.caps })
    quorum.ask(LEADER, { prefix: 'osd create' })
    const reply = forward(OSD, bootOf(0))
    forward({ ...OSD, name: 'osd.1' }, bootOf(0))
    assert.match(read({ prefix: 'osd dump' }), /^osd.0 down/m)
    assert.ok(isRedirect(reply))
    forward({ ...OSD, name: 'osd.0' }, bootOf(0))
    assert.match(read({ prefix: 'osd dump' }), /^osd.0 up/m)
  })

  it('adds no line to the log under the name of a key with the same capabilities', () => {
    const { forward, read } = clusterWith({ 'mgr.x': MGR.caps, 'mgr.y': MGR.caps })
    const reply = forward(MGR, logOf('mgr.x', MGR.src, 'a line'))
    assert.doesNotMatch(read({ prefix: 'log last' }), /a line/)
    assert.ok(isRedirect(reply))
  })

  it('is the peon’s own only with the capabilities of a monitor', () => {
    const { forward, read } = clusterWith({ 'client.a': WRITER })
    const src = { type: ENTITY_TYPE.mon, num: 1n }
    assert.ok(isRedirect(forward({ src, caps: WRITER }, logOf('mon.b', src, 'a line of a client'))))
    assert.equal(forward({ src, caps: 'allow *' }, logOf('mon.b', src, 'a line of mon.b'))?._tag, 'MLogAck')
    assert.deepEqual(read({ prefix: 'log last' }).match(/a line of .*/g), ['a line of mon.b'])
  })

  it('is dropped without a refusal in the log if it is a beacon, which the daemon repeats', () => {
    const { quorum, forward } = clusterWith({ 'mgr.x': MGR.caps })
    assert.equal(forward(MGR, beaconOf('x', 4100n)), undefined)
    assert.deepEqual(
      quorum.log.filter((line) => line.includes('refused')),
      [],
    )
    assert.equal(quorum.mon(LEADER).state.services.mgr.map.activeName, '')
    forward({ ...MGR, name: 'mgr.x' }, beaconOf('x', 4100n))
    assert.equal(quorum.mon(LEADER).state.services.mgr.map.activeName, 'x')
  })
})
