/**
 * Logins over the legacy protocol, as the monitor replies to them. The recorded login of a Linux client is replayed, with a new
 * proof for the challenge of this monitor and with the id of this cluster in its requests.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { encodeAuthenticate, encodeRequestHeader, NO_TICKET } from '#ceph/auth/cephx/protocol.ts'
import { calcClientServerChallenge } from '#ceph/auth/crypto.ts'
import { capsMapOf, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE, encodeEntityName } from '#ceph/codec/type/entity-name.ts'
import { FEATURE, FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { encodeUuid } from '#ceph/codec/type/uuid.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { MAuthReply } from '#ceph/message/auth.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { isLoginMessage } from '#monitor/client/session/login.ts'
import { keyringBytes } from '#test/standalone/ceph/auth/keyring-bytes.ts'
import { LoneMonitor } from '#test/standalone/fuzz/lone-monitor.ts'
import { fuzz, mutate } from '#test/standalone/fuzz/runs.ts'
import { loopback, open, recorded, serverOf, unitsOf } from '#test/standalone/io/net/msgr1/recorded.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'

/** The key of `client.admin` in the cluster of the recording. */
const KEY = {
  type: CRYPTO_TYPE.aes,
  created: UTIME_ZERO,
  secret: Buffer.from('1a3ce33af0a02faf775a49c2ef762388', 'hex'),
}
const ADMIN = { type: ENTITY_TYPE.client, id: 'admin' }
const ATTEMPT = 77
const SERVICES = ENTITY_TYPE.mon | ENTITY_TYPE.mds | ENTITY_TYPE.osd
const BANNER_AND_REPLY_BYTES = 315
/** Offset in an MAuth: after the prefix of a service message and the protocol. */
const PAYLOAD_AT = 22

const messagesOf = (queue: ByteQueue): readonly RawMessage[] =>
  unitsOf(queue).flatMap((unit) => (unit._tag === 'MESSAGE' ? [unit.message] : []))

const hello = (globalId = 0n, methods = [1, 2], id = 'admin'): Buffer =>
  toBytes((w) => {
    w.u8(1)
    w.array(methods, (item, method) => item.u32(method))
    encodeEntityName(w, { type: ENTITY_TYPE.client, id })
    w.u64(globalId)
  })

const proof = (challenge: Buffer, key = KEY, structV = 3): Buffer =>
  toBytes((w) => {
    const clientChallenge = 1234n
    encodeRequestHeader(w, 0x0100)
    encodeAuthenticate(w, {
      structV,
      clientChallenge,
      key: calcClientServerChallenge(key, challenge.readBigUInt64LE(1), clientChallenge),
      oldTicket: NO_TICKET,
      otherKeys: SERVICES,
    })
  })

describe('a login over the legacy protocol', () => {
  let monitor: LoneMonitor

  beforeEach(() => {
    monitor = new LoneMonitor()
    const auth = { key: KEY, caps: capsMapOf({ mon: 'allow *' }) }
    const cmd = [JSON.stringify({ prefix: 'auth import' })]
    const data = keyringBytes(keyMapOf([{ name: ADMIN, auth }]))
    const { fsid } = monitor.state.config
    monitor.receive(
      monitor.connect(adminPeer(1)),
      encodeMessage({ _tag: 'MMonCommand', version: 0n, fsid, cmd, data }, { tid: 1n }),
    )
    monitor.forgetSent()
  })

  const say = (raw: RawMessage, features = FEATURES_16): readonly Message[] => {
    const message = decodeMessage(raw)
    assert(E.isRight(message))
    monitor.forgetSent()
    const socketAddr = loopback(40_000)
    monitor.handle({
      _tag: 'LoginMessageReceived',
      attempt: ATTEMPT,
      peerType: ENTITY_TYPE.client,
      features,
      socketAddr,
      message: message.right,
      tid: raw.tid,
    })
    return monitor.sent.map((sent) => sent.message)
  }
  const ask = (protocol: number, payload: Buffer): MAuthReply => {
    const auth = { _tag: 'MAuth', version: 0n, protocol, payload, monmapEpoch: 0 } as const
    const [reply] = say(encodeMessage(auth, { tid: 0n }))
    assert(reply?._tag === 'MAuthReply')
    return reply
  }

  it('counts towards overload only once the client has authenticated', () => {
    const { overloadDrainedMs } = monitor.state.peers.load
    ask(2, proof(ask(0, hello()).payload, { ...KEY, secret: Buffer.alloc(16, 1) }))
    assert.equal(monitor.state.peers.load.overloadDrainedMs, overloadDrainedMs)
    assert.equal(ask(2, proof(ask(0, hello()).payload)).result, 0)
    assert.ok(monitor.state.peers.load.overloadDrainedMs > overloadDrainedMs)
  })

  it('is refused without version 2 of cephx, unless the options allow version 1', () => {
    const auth = { _tag: 'MAuth', version: 0n, protocol: 0, payload: hello(), monmapEpoch: 0 } as const
    const result = (): unknown =>
      say(encodeMessage(auth, { tid: 0n }), FEATURES_16 & ~FEATURE.CEPHX_V2).map(
        (reply) => reply._tag === 'MAuthReply' && reply.result,
      )
    assert.deepEqual(result(), [-95])
    for (const name of ['cephx_require_version', 'cephx_service_require_version']) {
      const cmd = [JSON.stringify({ prefix: 'config set', var: name, val: ['1'] })]
      const { fsid } = monitor.state.config
      const command = encodeMessage({ _tag: 'MCommand', fsid, cmd, data: Buffer.alloc(0) }, { tid: 1n })
      monitor.receive(monitor.connect(adminPeer(2)), command)
    }
    assert.deepEqual(result(), [0])
  })

  for (const name of ['kernel-client', 'kernel-client-old'] as const)
    it(`of a recorded Linux client succeeds, and its requests get the recorded types of replies: ${name}`, () => {
      const { state, rest } = open(recorded(name, 'c2s'), serverOf())
      assert(state.phase === 'OPEN')
      const [first, second, ...requests] = messagesOf(rest)
      const [challenge] = say(expectDefined(first, 'the first MAuth'))
      assert(challenge?._tag === 'MAuthReply')
      const { front, ...proven } = expectDefined(second, 'the second MAuth')
      const made = toBytes((w) => {
        w.raw(front.subarray(0, PAYLOAD_AT))
        w.blob(proof(challenge.payload))
      })
      const login = say({ ...proven, front: made }, state.peer.features)
      assert.deepEqual(
        login.map(({ _tag }) => _tag),
        ['MAuthReply', 'MMonMap'],
      )
      // A new monmap starts with a version of one byte and a compat version, an old one with a version of two bytes.
      const [, monmap] = login
      assert(monmap?._tag === 'MMonMap')
      assert.equal(monmap.monmapBytes.readUInt16LE(0), name === 'kernel-client' ? 0x0609 : 1)
      const [identity] = monitor.admitted
      assert.equal(identity?.globalIdStatus, 'NEW_OK')

      const { type, addr, features } = state.peer
      const socketAddr = loopback(40_000)
      const shared = { num: 0n, socketAddr, lossy: true, incoming: true }
      const connection = monitor.connect({ type, addrs: [addr], features, identity, ...shared })
      const replies = new ByteQueue()
      replies.push(recorded(name, 's2c').subarray(BANNER_AND_REPLY_BYTES))
      monitor.forgetSent()
      const fsid = toBytes((w) => encodeUuid(w, monitor.state.config.fsid))
      for (const request of requests) {
        // In a command and in statfs, the cluster's id follows the prefix of a service message.
        const front = Buffer.from(request.front)
        if (request.type === 50 || request.type === 13) fsid.copy(front, 18)
        assert(monitor.receive(connection, { ...request, front }))
      }
      const shape = ({ type, version, compat, tid }: RawMessage): string =>
        `${type} ${version}/${compat} ${tid}`
      // The first three were replies to the login.
      const before = messagesOf(replies).slice(3)
      assert.deepEqual(
        monitor.sent.filter((sent) => sent.connection === connection).map(({ raw }) => shape(raw)),
        before.map(shape),
      )
      const statfs = monitor.sent.find(({ message }) => message._tag === 'MStatfsReply')
      assert.equal(statfs?.raw.front.length, before.at(-1)?.front.length)
    })

  it('with a wrong key is refused with the global id that it was given, and can be retried', () => {
    const challenge = ask(0, hello())
    const wrong = { ...KEY, secret: Buffer.alloc(16, 1) }
    const { result, payload, globalId } = ask(2, proof(challenge.payload, wrong))
    assert.deepEqual([result, payload.length, globalId], [-13, 0, challenge.globalId])
    assert.deepEqual(monitor.admitted, [])
    // A challenge accepts only one proof.
    assert.equal(ask(2, proof(challenge.payload)).result, -22)
    assert.equal(ask(2, proof(ask(0, hello()).payload)).result, 0)
    assert.equal(monitor.admitted.length, 1)
  })

  it('that claims an existing global id is refused without the ticket for it', () => {
    const challenge = ask(0, hello(4242n))
    assert.equal(challenge.globalId, 4242n)
    assert.equal(ask(2, proof(challenge.payload)).result, -13)
    assert.deepEqual(monitor.admitted, [])
  })

  it('of a client that may omit its old ticket must be repeated before the client’s requests are served', () => {
    ask(2, proof(ask(0, hello()).payload, KEY, 2))
    const [identity] = monitor.admitted
    assert.equal(identity?.globalIdStatus, 'NEW_NOT_EXPOSED')
    const connection = monitor.connect({ ...adminPeer(2), identity })
    const subscribe = { _tag: 'MMonSubscribe', what: new Map(), hostname: '' } as const
    monitor.receive(connection, encodeMessage(subscribe, { tid: 0n }))
    assert.match(monitor.closed[0]?.reason ?? '', /must reconnect/)
  })

  it('with damaged bytes gets a reply, or its connection is closed', () => {
    const challenge = ask(0, hello()).payload
    fuzz('damaged logins', 2000, (random, run) => {
      const isProof = run % 2 === 0
      const payload = mutate(random, isProof ? proof(challenge) : hello())
      const [reply] = say(
        encodeMessage(
          { _tag: 'MAuth', version: 0n, protocol: isProof ? 2 : 0, payload, monmapEpoch: 0 },
          { tid: 0n },
        ),
      )
      assert(reply?._tag === 'MAuthReply' || monitor.closed.length > 0)
    })
    assert.deepEqual(monitor.errors, [])
  })

  it('that offers no allowed method, or is truncated, is refused', () => {
    const { protocol, result, globalId } = ask(0, hello(0n, [1, 7]))
    assert.deepEqual([protocol, result, globalId], [0, -95, 0n])
    assert.equal(ask(0, Buffer.from([1, 2, 3])).result, -22)
  })

  it('must come before all other messages except MPing, which returns the monitor’s status', () => {
    assert(isLoginMessage(17) && isLoginMessage(2))
    // MMonGlobalID, which makes the leader propose; MMonGetMap; MCommand.
    for (const type of [60, 5, 97]) assert(!isLoginMessage(type))
    const ping = encodeMessage({ _tag: 'MPing', report: undefined }, { tid: 3n })
    const reports = Array.from({ length: 20 }, () => {
      const [pong] = say(ping)
      assert(pong?._tag === 'MPing')
      return expectDefined(pong.report, 'a report')
    })
    assert.match(reports[0] ?? '', /"state": "leader"/)
    assert.match(reports[0] ?? '', /^ {4}"mon_status": \{\s+"name": /m)
    // The report is made once a second, however often clients ask.
    assert.equal(new Set(reports).size, 1)
    monitor.now += 1000
    monitor.handle({ _tag: 'TimerFired', timer: 'tick' })
    const [later] = say(ping)
    assert(later?._tag === 'MPing')
    assert.notEqual(later.report, reports[0])
  })
})
