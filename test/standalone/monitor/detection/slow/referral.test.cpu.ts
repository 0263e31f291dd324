/** What clients and commands get while a monitor is left out because its disk stalls. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import {
  openTicketBlob,
  readTicketReply,
  type ServiceTicket,
} from '../../../../../src/auth/cephx/service-ticket.ts'
import type { CryptoKey } from '../../../../../src/auth/crypto-key.ts'
import { Reader } from '../../../../../src/codec/reader.ts'
import { encodeAuthenticate, encodeRequestHeader, NO_TICKET } from '../../../../../src/auth/cephx/protocol.ts'
import { AUTH_METHOD, type AuthIdentity, type AuthReply, CON_MODE } from '../../../../../src/auth/contract.ts'
import { calcClientServerChallenge } from '../../../../../src/auth/crypto.ts'
import { capsMapOf, keyMapOf } from '../../../../../src/auth/entity-auth.ts'
import { expectDefined } from '../../../../../src/base/assert.ts'
import { CRYPTO_TYPE } from '../../../../../src/codec/type/crypto-type.ts'
import { encodeEntityName, ENTITY_TYPE } from '../../../../../src/codec/type/entity-name.ts'
import { FEATURES_16 } from '../../../../../src/codec/type/feature.ts'
import { UTIME_ZERO } from '../../../../../src/codec/type/utime.ts'
import { toBytes } from '../../../../../src/codec/writer.ts'
import type { MonitorEffect } from '../../../../../src/monitor/core/effect.ts'
import { isWithdrawn } from '../../../../../src/monitor/detection/peer/access.ts'
import { ERRNO } from '../../../../../src/service/errno.ts'
import type { SimulatedClient } from '../../../../../tools/harness/simulated/simulated-client.ts'
import type { SimulatedQuorum } from '../../../../../tools/harness/simulated/simulated-quorum.ts'
import { keyringBytes } from '../../../auth/keyring-bytes.ts'
import { loopback } from '../../../net/msgr1/recorded.ts'
import { isWhole, newQuorum, writes } from './load.ts'

const [MEMBER, FOLLOWER] = [1, 2]
const NAME = { type: ENTITY_TYPE.client, id: 'user' }
const KEY = { type: CRYPTO_TYPE.aes, created: UTIME_ZERO, secret: Buffer.alloc(16, 1) }
const ATTEMPT = { attempt: 9000, socketAddr: loopback(40_000) }
const RESPONSE_HEADER_BYTES = 6
const CLIENT: number = ENTITY_TYPE.client
const MODE_CLIENT = 10
const GET_AUTH_SESSION_KEY = 0x0100

describe('while a monitor is left out', () => {
  let quorum: SimulatedQuorum
  let earlyClient: SimulatedClient

  const keepWriting = (forMs: number): unknown => writes(quorum, MEMBER, { forMs })

  before(() => {
    quorum = newQuorum(3, {
      options: {
        auth_client_required: 'cephx',
        auth_service_required: 'cephx',
        auth_allow_insecure_global_id_reclaim: 'true',
      },
    })
    quorum.startAll()
    quorum.wait(10_000)
    quorum.until(() => isWhole(quorum))
    const keyring = keyMapOf([
      { name: NAME, auth: { key: KEY, caps: capsMapOf({ mon: 'allow *', osd: 'allow *' }) } },
    ])
    quorum.client(0).commandText('{"prefix":"auth import"}', keyringBytes(keyring))
    quorum.wait(1000)
    earlyClient = quorum.client(FOLLOWER)
    const mon = quorum.mon(FOLLOWER)
    mon.disk.syncMs = 1500
    writes(quorum, MEMBER, { forMs: 30_000, until: () => isWithdrawn(mon.state) })
    keepWriting(1500)
  })

  afterEach(() => assert.ok(isWithdrawn(quorum.mon(FOLLOWER).state), quorum.describe()))

  const effectsOf = (
    index: number,
    event: Parameters<SimulatedQuorum['happen']>[1],
  ): readonly MonitorEffect[] => {
    const effects: MonitorEffect[] = []
    quorum.onEffect = (mon, effect) => void (mon.index === index && effects.push(effect))
    quorum.happen(quorum.mon(index), event)
    quorum.wait(20)
    quorum.onEffect = () => undefined
    return effects
  }

  const replyTo = (...args: Parameters<typeof effectsOf>): AuthReply =>
    expectDefined(
      effectsOf(...args).find((effect) => effect._tag === 'AuthReplyReady'),
      'a reply',
    ).reply

  const logIn = (index: number, { key = KEY, peerType = CLIENT, id = 0n } = {}): AuthReply => {
    const hello = toBytes((w) => {
      w.u8(MODE_CLIENT)
      encodeEntityName(w, NAME)
      w.u64(id)
    })
    const request = { peerType, method: AUTH_METHOD.cephx, modes: [CON_MODE.secure], payload: hello }
    const challenge = replyTo(index, { _tag: 'AuthRequestReceived', ...ATTEMPT, ...request })
    assert(challenge._tag === 'AuthReplyMore')
    const payload = toBytes((w) => {
      encodeRequestHeader(w, GET_AUTH_SESSION_KEY)
      const proof = calcClientServerChallenge(key, challenge.payload.readBigUInt64LE(1), 1n)
      // A request of version 2 may reclaim a global id without its old ticket.
      const fields = { structV: id === 0n ? 3 : 2, oldTicket: NO_TICKET, otherKeys: ENTITY_TYPE.osd }
      encodeAuthenticate(w, { ...fields, clientChallenge: 1n, key: proof })
    })
    return replyTo(index, { _tag: 'AuthRequestMoreReceived', ...ATTEMPT, payload })
  }

  const identityOf = (reply: AuthReply): AuthIdentity => {
    assert(reply._tag === 'AuthDone')
    return reply.identity
  }

  /** Whether an OSD could open the ticket that the reply has for it. */
  const hasOsdTicket = (reply: AuthReply): boolean => {
    assert(reply._tag === 'AuthDone')
    const firstTicket = (r: Reader, key: CryptoKey): ServiceTicket => {
      const tickets = readTicketReply(r, key, new Map())
      assert(E.isRight(tickets))
      return expectDefined(tickets.right[0], 'a ticket')
    }
    const r = new Reader(reply.payload.subarray(RESPONSE_HEADER_BYTES))
    const { sessionKey } = firstTicket(r, KEY)
    r.blob() // the connection secret
    const { ticket } = firstTicket(new Reader(r.blob()), sessionKey)
    const secrets = quorum.mon(MEMBER).state.services.auth.keys.rotating.get(ENTITY_TYPE.osd)?.secrets
    return [...(secrets?.values() ?? [])].some(({ key }) => E.isRight(openTicketBlob(key, ticket)))
  }

  const referred = (): SimulatedClient => quorum.client(FOLLOWER, { identity: identityOf(logIn(FOLLOWER)) })

  it('its daemons and clients are disconnected before any beacon timeout, so that they move', () => {
    assert.notEqual(earlyClient.closed, undefined)
  })

  it('a login there yields no usable tickets, and a global id that no member assigns', () => {
    const [atMember, first, second] = [logIn(MEMBER), logIn(FOLLOWER), logIn(FOLLOWER)]
    assert.deepEqual([atMember, first].map(hasOsdTicket), [true, false])
    assert.ok(identityOf(atMember).globalId < 2n ** 32n && identityOf(first).globalId >= 2n ** 52n)
    assert.ok(Number.isSafeInteger(Number(identityOf(first).globalId)))
    assert.notEqual(identityOf(first).globalId, identityOf(second).globalId)
  })

  it('a client gains nothing there by claiming to be a monitor', () => {
    const reply = logIn(FOLLOWER, { peerType: ENTITY_TYPE.mon, id: 5000n })
    assert.deepEqual([identityOf(reply).isReferral, hasOsdTicket(reply)], [true, false])
  })

  it('only a member refuses a key, because it may be new', () => {
    const key = { ...KEY, secret: Buffer.alloc(16, 2) }
    assert.deepEqual(
      [logIn(MEMBER, { key })._tag, logIn(FOLLOWER, { key })._tag],
      ['AuthBadMethod', 'AuthDrop'],
    )
  })

  it('a session there gets the monmap and nothing else, and is closed', () => {
    const [subscriber, kernel] = [referred(), referred()]
    for (const what of ['monmap', 'osdmap', 'config', 'mgrmap', 'log-info']) subscriber.subscribe(what, 0n)
    subscriber.getKey('k')
    keepWriting(2500)
    for (const { received, closed } of [subscriber, kernel]) {
      assert.deepEqual(
        received.map(({ message }) => message._tag),
        ['MMonMap'],
      )
      assert.match(closed ?? 'open', /left out of the quorum/)
    }
  })

  it('`ceph tell` shows its version, and names the remedy for other commands', () => {
    const client = referred()
    const { fsid } = quorum.mon(0).state.config
    for (const prefix of ['version', 'config show'])
      client.send({ _tag: 'MCommand', fsid, cmd: [JSON.stringify({ prefix })], data: Buffer.alloc(0) })
    quorum.wait(100)
    const replies = client.all('MCommandReply')
    assert.deepEqual(replies.map(({ result }) => result).sort(), [-ERRNO.EAGAIN, 0])
    assert.match(replies.map(({ text }) => text).join(), /use 'ceph daemon mon.c'/)
  })

  it('a client of msgr v1 gets the monmap instead of a login, but no older one than it has', () => {
    const outcome = (monmapEpoch: number): readonly string[] =>
      effectsOf(FOLLOWER, {
        ...{
          _tag: 'LoginMessageReceived',
          ...ATTEMPT,
          peerType: ENTITY_TYPE.client,
          features: FEATURES_16,
          tid: 0n,
        },
        message: { _tag: 'MAuth', version: 0n, protocol: 0, payload: Buffer.alloc(0), monmapEpoch },
      }).flatMap((effect) =>
        'connection' in effect && effect.connection === ATTEMPT.attempt
          ? [effect._tag === 'Send' ? effect.message._tag : effect._tag]
          : [],
      )
    assert.deepEqual([outcome(0), outcome(100)], [['MMonMap'], ['CloseConnection']])
  })

  it('the release does not rise, and the reply names the monitor and the remedy', () => {
    const words = { prefix: 'mon set-min-release', release: 'reef', yes_i_really_mean_it: true }
    const { code, text } = quorum.ask(MEMBER, words)
    assert.equal(code, -ERRNO.EPERM)
    assert.match(text, /^mon.c is running, but is left out of the quorum.*repair it.*'ceph mon remove c'/)
  })
})
