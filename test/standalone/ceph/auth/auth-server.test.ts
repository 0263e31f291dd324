import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type AuthServer, continueAuth, startAuth } from '#ceph/auth/auth-server.ts'
import {
  authorizerClient,
  authorizerNoneClient,
  entityClient,
  entityNoneClient,
  monAuthorizerClient,
} from '#ceph/auth/cephx/client.ts'
import { CEPHX_GET_AUTH_SESSION_KEY, encodeAuthenticate, NO_TICKET } from '#ceph/auth/cephx/protocol.ts'
import { AUTH_METHOD, CON_MODE } from '#ceph/auth/contract.ts'
import { calcClientServerChallenge } from '#ceph/auth/crypto.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { MON_ENTITY, rotateServices } from '#ceph/auth/key-server.ts'
import { AUTH_ERRNO } from '#ceph/auth/refusal.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import {
  authenticate,
  CLIENT_ADMIN,
  converse,
  credentialsOf,
  entropyFor,
  ENTRIES,
  NOW,
  SERVER,
} from './cluster.ts'
import { doneReply, moreReply, refusal } from './handshake.ts'

const BOTH = [CON_MODE.secure, CON_MODE.crc]
const HOUR_MS = 3600_000

const withOptions = (options: Partial<AuthServer['options']>): AuthServer => ({
  ...SERVER,
  options: { ...SERVER.options, ...options },
})

const event = { now: NOW, entropy: entropyFor('event') }

describe('a client that authenticates', () => {
  it('shares session key and connection secret with the server', () => {
    const { secrets, step } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    const done = doneReply(step.reply)
    assert.equal(done.mode, CON_MODE.secure)
    assert.deepEqual(secrets.sessionKey, done.sessionKey)
    assert.deepEqual(secrets.connectionSecret, done.connectionSecret)
    assert.equal(secrets.connectionSecret.length, 64)
    assert.deepEqual(done.identity.entityName, CLIENT_ADMIN)
    assert.equal(done.identity.globalIdStatus, 'NEW_OK')
    assert.equal(done.identity.caps.text, 'allow *')
  })

  it('gets its own global id, whose remainder modulo the number of monitors is the rank', () => {
    const { step } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    assert.equal(doneReply(step.reply).globalId, 4099n)
    const start = startAuth(
      SERVER,
      {
        peerType: ENTITY_TYPE.client,
        ...entityClient(credentialsOf(ENTRIES.ADMIN), BOTH, entropyFor('c')).request,
      },
      event,
    )
    assert.equal(start.globalIds.lastAllocated, 4099n)
    const second = authenticate({ ...SERVER, globalIds: start.globalIds }, credentialsOf(ENTRIES.ADMIN))
    assert.equal(doneReply(second.step.reply).globalId, 4102n)
  })

  it('gets tickets for the services it asks for', () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    assert.deepEqual(
      [...secrets.tickets.keys()].sort((a, b) => a - b),
      [ENTITY_TYPE.mon, ENTITY_TYPE.mds, ENTITY_TYPE.osd, ENTITY_TYPE.mgr, ENTITY_TYPE.auth],
    )
    assert.equal(expectDefined(secrets.tickets.get(ENTITY_TYPE.osd), 'osd ticket').validity.sec, 3600)
    assert.equal(expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'auth ticket').validity.sec, 259200)
  })

  it('gets no ticket for a service without keys, such as clients', () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN, { wantedServices: 0x28 }))
    assert.deepEqual([...secrets.tickets.keys()], [ENTITY_TYPE.auth])
  })

  it('has no connection secret in crc mode', () => {
    const { secrets, step } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN), [CON_MODE.crc])
    assert.equal(doneReply(step.reply).mode, CON_MODE.crc)
    assert.equal(secrets.connectionSecret.length, 0)
  })

  it('reclaims its global id with the old ticket', () => {
    const first = authenticate(SERVER, credentialsOf(ENTRIES.MGR))
    const again = authenticate(
      SERVER,
      credentialsOf(ENTRIES.MGR, {
        globalId: first.secrets.globalId,
        oldTicket: first.secrets.tickets.get(ENTITY_TYPE.auth),
      }),
    )
    const done = doneReply(again.step.reply)
    assert.equal(done.globalId, first.secrets.globalId)
    assert.equal(done.identity.globalIdStatus, 'RECLAIM_OK')
  })
})

describe('a client is refused', () => {
  const refusedWith = (
    server: AuthServer,
    credentials: ReturnType<typeof credentialsOf>,
    now = NOW,
  ): number => {
    const client = entityClient(credentials, BOTH, entropyFor('client'))
    return refusal(converse(server, client, credentials.entityName.type, now).step.reply)
  }

  it('with EACCES when its key is wrong', () => {
    const key = generateKey(entropyFor('other'), 'key', utimeOfMs(NOW))
    assert.equal(refusedWith(SERVER, credentialsOf(ENTRIES.ADMIN, { key })), AUTH_ERRNO.EACCES)
  })

  it('with EACCES when it is unknown', () => {
    const entityName = { type: ENTITY_TYPE.client, id: 'nobody' }
    assert.equal(refusedWith(SERVER, credentialsOf(ENTRIES.ADMIN, { entityName })), AUTH_ERRNO.EACCES)
  })

  it('with EACCES when it has no monitor capability, or one that does not parse', () => {
    assert.equal(refusedWith(SERVER, credentialsOf(ENTRIES.NO_MON_CAP)), AUTH_ERRNO.EACCES)
    assert.equal(refusedWith(SERVER, credentialsOf(ENTRIES.BAD_MON_CAP)), AUTH_ERRNO.EACCES)
  })

  it('with EACCES when it claims a global id without a ticket, or one that differs from its ticket', () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.MGR))
    const oldTicket = secrets.tickets.get(ENTITY_TYPE.auth)
    assert.equal(refusedWith(SERVER, credentialsOf(ENTRIES.MGR, { globalId: 4099n })), AUTH_ERRNO.EACCES)
    assert.equal(
      refusedWith(SERVER, credentialsOf(ENTRIES.MGR, { globalId: 4102n, oldTicket })),
      AUTH_ERRNO.EACCES,
    )
  })

  it('with EACCES when its ticket is so old that the key has been rotated out', () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.MGR))
    const late = NOW + 6 * 72 * HOUR_MS
    const { data } = SERVER.keys
    const rotating = expectDefined(
      rotateServices(data.rotating, SERVER.options, utimeOfMs(late), entropyFor('late')),
      'rotated keys',
    )
    const rotated = { ...SERVER, keys: { ...SERVER.keys, data: { ...data, rotating } } }
    const reclaim = credentialsOf(ENTRIES.MGR, {
      globalId: secrets.globalId,
      oldTicket: secrets.tickets.get(ENTITY_TYPE.auth),
    })
    assert.equal(refusedWith(rotated, reclaim, late), AUTH_ERRNO.EACCES)
  })

  it('with EINVAL when it presents a ticket but claims no global id', () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.MGR))
    const oldTicket = secrets.tickets.get(ENTITY_TYPE.auth)
    assert.equal(refusedWith(SERVER, credentialsOf(ENTRIES.MGR, { oldTicket })), AUTH_ERRNO.EINVAL)
  })

  it('with EACCES when it replays a response to an earlier challenge', () => {
    const client = entityClient(credentialsOf(ENTRIES.ADMIN), BOTH, entropyFor('client'))
    const request = { peerType: ENTITY_TYPE.client, ...client.request }
    const first = startAuth(SERVER, request, event)
    const reply = client.more(moreReply(first.reply).payload)
    assert(E.isRight(reply))
    const second = startAuth(SERVER, request, { now: NOW, entropy: entropyFor('another event') })
    const attempt = expectDefined(second.attempt, 'the second attempt')
    assert.equal(refusal(continueAuth(SERVER, attempt, reply.right.payload, event).reply), AUTH_ERRNO.EACCES)
  })

  it('with EIO when the auth service has no keys', () => {
    const { data } = SERVER.keys
    const keyless = { ...SERVER, keys: { ...SERVER.keys, data: { ...data, rotating: new Map() } } }
    assert.equal(refusedWith(keyless, credentialsOf(ENTRIES.ADMIN)), AUTH_ERRNO.EIO)
  })

  it('with EOPNOTSUPP and the allowed methods when its method is not allowed', () => {
    const client = entityNoneClient(CLIENT_ADMIN, 0n, BOTH)
    const { reply } = startAuth(SERVER, { peerType: ENTITY_TYPE.client, ...client.request }, event)
    assert.deepEqual(reply, {
      _tag: 'AuthBadMethod',
      method: AUTH_METHOD.none,
      result: AUTH_ERRNO.EOPNOTSUPP,
      allowedMethods: [AUTH_METHOD.cephx],
      allowedModes: BOTH,
    })
  })

  it('with EOPNOTSUPP when client and server share no connection mode', () => {
    const crcOnly = withOptions({ monServiceModes: [CON_MODE.crc] })
    const client = entityClient(credentialsOf(ENTRIES.ADMIN), [CON_MODE.secure], entropyFor('client'))
    const { reply } = startAuth(crcOnly, { peerType: ENTITY_TYPE.client, ...client.request }, event)
    assert.equal(refusal(reply), AUTH_ERRNO.EOPNOTSUPP)
  })

  it('without a reply before the first quorum, and when no global id is left', () => {
    const client = entityClient(credentialsOf(ENTRIES.ADMIN), BOTH, entropyFor('client'))
    const request = { peerType: ENTITY_TYPE.client, ...client.request }
    const { data } = SERVER.keys
    const young = { ...SERVER, keys: { ...SERVER.keys, data: { ...data, version: 0n } } }
    const spent = { ...SERVER, globalIds: { lastAllocated: 14095n, max: 14096n } }
    assert.equal(startAuth(young, request, event).reply._tag, 'AuthDrop')
    assert.equal(startAuth(spent, request, event).reply._tag, 'AuthDrop')
  })
})

describe('a client older than secure global ids', () => {
  const legacyReply = (server: AuthServer, globalId: bigint): ReturnType<typeof continueAuth> => {
    const claim = {
      entityName: CLIENT_ADMIN,
      globalId,
      isNewGlobalId: globalId === 4099n,
      serverChallenge: 5n,
    }
    const payload = toBytes((w) => {
      w.u16(CEPHX_GET_AUTH_SESSION_KEY)
      encodeAuthenticate(w, {
        structV: 2,
        clientChallenge: 6n,
        key: calcClientServerChallenge(ENTRIES.ADMIN.auth.key, 5n, 6n),
        oldTicket: NO_TICKET,
        otherKeys: 0x20,
      })
    })
    const attempt = { _tag: 'Client', peerType: ENTITY_TYPE.client, mode: CON_MODE.crc, claim } as const
    return continueAuth(server, attempt, payload, event)
  }

  it('may reclaim its global id without a ticket only if the option allows it', () => {
    const done = doneReply(legacyReply(SERVER, 77n).reply)
    assert.equal(done.identity.globalIdStatus, 'RECLAIM_INSECURE')
    assert.equal(
      refusal(legacyReply(withOptions({ allowInsecureGlobalIdReclaim: false }), 77n).reply),
      AUTH_ERRNO.EACCES,
    )
  })

  it('has the status NEW_NOT_EXPOSED when its global id is new', () => {
    assert.equal(doneReply(legacyReply(SERVER, 4099n).reply).identity.globalIdStatus, 'NEW_NOT_EXPOSED')
  })
})

describe('a peer monitor', () => {
  const monKey = ENTRIES.MON.auth.key
  const monClient = (key = monKey): ReturnType<typeof monAuthorizerClient> =>
    monAuthorizerClient(key, BOTH, 3600, { now: NOW, entropy: entropyFor('mon') })

  for (const mode of BOTH)
    it(`shares both secrets with the server in mode ${mode}, even before the first quorum`, () => {
      const { data } = SERVER.keys
      const young = { ...SERVER, keys: { ...SERVER.keys, data: { ...data, version: 0n } } }
      const client = monAuthorizerClient(monKey, [mode], 3600, { now: NOW, entropy: entropyFor('mon') })
      const { step, client: last } = converse(young, client, ENTITY_TYPE.mon)
      const done = doneReply(step.reply)
      const secrets = last.done(done)
      assert(E.isRight(secrets))
      assert.deepEqual(secrets.right.sessionKey, done.sessionKey)
      assert.deepEqual(secrets.right.connectionSecret, done.connectionSecret)
      assert.equal(done.connectionSecret.length, mode === CON_MODE.secure ? 64 : 0)
      assert.deepEqual(done.identity.entityName, MON_ENTITY)
      assert.equal(done.identity.globalIdStatus, 'NONE')
    })

  it('is refused with EACCES when its key is wrong', () => {
    const other = generateKey(entropyFor('other'), 'key', utimeOfMs(NOW))
    assert.equal(refusal(converse(SERVER, monClient(other), ENTITY_TYPE.mon).step.reply), AUTH_ERRNO.EACCES)
  })

  it('is refused with EACCES when it repeats an authorizer made for an earlier challenge', () => {
    const client = monClient()
    const request = { peerType: ENTITY_TYPE.mon, ...client.request }
    const first = startAuth(SERVER, request, event)
    const more = client.more(moreReply(first.reply).payload)
    assert(E.isRight(more))
    const second = startAuth(SERVER, request, { now: NOW, entropy: entropyFor('another event') })
    const attempt = expectDefined(second.attempt, 'the second attempt')
    assert.equal(refusal(continueAuth(SERVER, attempt, more.right.payload, event).reply), AUTH_ERRNO.EACCES)
    assert.equal(refusal(continueAuth(SERVER, attempt, request.payload, event).reply), AUTH_ERRNO.EACCES)
  })

  it("is refused with EACCES when it presents a client's mon ticket instead", () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    const ticket = expectDefined(secrets.tickets.get(ENTITY_TYPE.mon), 'mon ticket')
    const client = authorizerClient(ticket, secrets.globalId, BOTH, entropyFor('mon'))
    assert.equal(refusal(converse(SERVER, client, ENTITY_TYPE.mon).step.reply), AUTH_ERRNO.EACCES)
  })

  it('is refused with EACCES when it connects as a client', () => {
    assert.equal(refusal(converse(SERVER, monClient(), ENTITY_TYPE.client).step.reply), AUTH_ERRNO.EACCES)
  })
})

describe('method none', () => {
  const open = withOptions({ clusterMethods: [AUTH_METHOD.none], serviceMethods: [AUTH_METHOD.none] })

  it('admits a client at once, with all capabilities, in crc mode', () => {
    const client = entityNoneClient(CLIENT_ADMIN, 0n, BOTH)
    const { step } = converse(open, client, ENTITY_TYPE.client)
    const done = doneReply(step.reply)
    assert.deepEqual(client.request.modes, [CON_MODE.crc])
    assert.deepEqual([done.mode, done.globalId, done.payload.length], [CON_MODE.crc, 4099n, 0])
    assert.equal(done.sessionKey, undefined)
    assert.equal(done.identity.caps.text, 'allow *')
    assert.equal(step.globalIds.lastAllocated, 4099n)
    assert(E.isRight(client.done(done)))
  })

  it('admits a monitor', () => {
    const client = authorizerNoneClient(MON_ENTITY, 0n, BOTH)
    assert.equal(doneReply(converse(open, client, ENTITY_TYPE.mon).step.reply).globalId, 0n)
  })

  it('refuses cephx with EOPNOTSUPP', () => {
    const client = entityClient(credentialsOf(ENTRIES.ADMIN), BOTH, entropyFor('client'))
    assert.equal(refusal(converse(open, client, ENTITY_TYPE.client).step.reply), AUTH_ERRNO.EOPNOTSUPP)
  })
})
