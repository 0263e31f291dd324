/** What the operator is told about a refused client. What the client is told is tested in auth-server.test.ts. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type AuthServer, type AuthStep, continueAuth, startAuth } from '#ceph/auth/auth-server.ts'
import { buildAuthorizer } from '#ceph/auth/cephx/authorizer.ts'
import {
  authorizerClient,
  type EntityCredentials,
  entityClient,
  entityNoneClient,
  monAuthorizerClient,
} from '#ceph/auth/cephx/client.ts'
import { CEPHX_GET_PRINCIPAL_SESSION_KEY, encodeServiceTicketRequest } from '#ceph/auth/cephx/protocol.ts'
import { type AuthClient, CON_MODE } from '#ceph/auth/contract.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { MON_ENTITY, rotateServices } from '#ceph/auth/key-server.ts'
import { handleMAuth } from '#ceph/auth/mauth.ts'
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
  MGR_X,
  NOW,
  OSD_0,
  SERVER,
} from './cluster.ts'
import { doneReply, moreReply } from './handshake.ts'

const BOTH = [CON_MODE.secure, CON_MODE.crc]
const EVENT = { now: NOW, entropy: entropyFor('event') }
const OTHER_KEY = generateKey(entropyFor('other'), 'key', utimeOfMs(NOW))
/** Long enough for every key of `SERVER` to rotate away. */
const LATE = NOW + 6 * 72 * 3600_000

const rotated = ((): AuthServer => {
  const { data } = SERVER.keys
  const rotating = rotateServices(data.rotating, SERVER.options, utimeOfMs(LATE), entropyFor('late'))
  return {
    ...SERVER,
    keys: { ...SERVER.keys, data: { ...data, rotating: expectDefined(rotating, 'new keys') } },
  }
})()

const refusedBy = (server: AuthServer, client: AuthClient, peerType: number): AuthStep['refused'] =>
  converse(server, client, peerType).step.refused

const told = (credentials: EntityCredentials, server = SERVER): readonly (string | undefined)[] => {
  const client = entityClient(credentials, BOTH, entropyFor('client'))
  const refused = refusedBy(server, client, credentials.entityName.type)
  assert.deepEqual(refused?.entityName, credentials.entityName)
  return [refused.kind, refused.why]
}

const reclaim = (changes: Partial<EntityCredentials> = {}): EntityCredentials => {
  const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.MGR))
  const oldTicket = secrets.tickets.get(ENTITY_TYPE.auth)
  return credentialsOf(ENTRIES.MGR, { globalId: secrets.globalId, oldTicket, ...changes })
}

describe('a refused client is reported to the operator', () => {
  it('with its name when there is no such entity', () => {
    const entityName = { type: ENTITY_TYPE.client, id: 'nobody' }
    assert.deepEqual(told(credentialsOf(ENTRIES.ADMIN, { entityName })), ['UnknownEntity', 'unknown entity'])
  })

  it('when its key is wrong, without the key or the proof', () => {
    const [kind, why] = told(credentialsOf(ENTRIES.ADMIN, { key: OTHER_KEY }))
    assert.deepEqual([kind, why], ['WrongKey', 'wrong key, or proof for a different challenge'])
  })

  it('when it claims a global id without a ticket, or with a ticket for another id', () => {
    assert.deepEqual(told(reclaim({ globalId: 4099n, oldTicket: undefined })), [
      'BadTicket',
      'attempt to reclaim global_id 4099 without a ticket',
    ])
    assert.deepEqual(told(reclaim({ globalId: 4102n })), [
      'BadTicket',
      'attempt to reclaim global_id 4102 with the ticket of global_id 4099',
    ])
    assert.deepEqual(told(reclaim({ globalId: 0n })), [
      'BadTicket',
      'it sent an old ticket, but no global_id',
    ])
  })

  it('when the key of its ticket has been rotated out, with the ids of the current keys', () => {
    assert.deepEqual(told(reclaim(), rotated), [
      'BadTicket',
      'attempt to reclaim global_id 4099 with a ticket sealed with key 2 of service auth, which was rotated out; known keys: 3, 4, 5',
    ])
  })

  it('when its ticket has an unknown key or cannot be decrypted', () => {
    const { ticket, ...rest } = expectDefined(reclaim().oldTicket, 'a ticket')
    const shown = (changes: Partial<typeof ticket>): EntityCredentials =>
      reclaim({ oldTicket: { ...rest, ticket: { ...ticket, ...changes } } })
    assert.match(
      String(told(shown({ secretId: 9n }))[1]),
      /key 9 of service auth, which is unknown; known keys: 1, 2, 3$/,
    )
    assert.match(String(told(shown({ secretId: 1n }))[1]), /with a ticket that cannot be decrypted: /)
    assert.match(String(told(shown({ blob: Buffer.alloc(15) }))[1]), /ciphertext of 15 bytes$/)
  })

  it('when it has no valid capability for monitors', () => {
    assert.deepEqual(told(credentialsOf(ENTRIES.NO_MON_CAP)), [
      'NoCapability',
      'it has no capability for monitors',
    ])
    assert.deepEqual(told(credentialsOf(ENTRIES.BAD_MON_CAP)), [
      'NoCapability',
      "its capability for monitors cannot be parsed: 'alow r'",
    ])
  })

  it('when there is no service key for its ticket', () => {
    const data = { ...SERVER.keys.data, rotating: new Map() }
    const keyless = { ...SERVER, keys: { ...SERVER.keys, data } }
    assert.equal(told(credentialsOf(ENTRIES.ADMIN), keyless)[0], 'NoServiceKeys')
  })

  it('when its method or its mode is not allowed', () => {
    const none = refusedBy(SERVER, entityNoneClient(CLIENT_ADMIN, 0n, BOTH), ENTITY_TYPE.client)
    assert.deepEqual([none?.kind, none?.why], ['MethodNotAllowed', 'method 1 is not allowed'])
    const secure = { ...SERVER, options: { ...SERVER.options, monServiceModes: [CON_MODE.secure] } }
    const crc = entityClient(credentialsOf(ENTRIES.ADMIN), [CON_MODE.crc], entropyFor('client'))
    const mode = refusedBy(secure, crc, ENTITY_TYPE.client)
    assert.deepEqual(
      [mode?.kind, mode?.why],
      ['ModeNotAllowed', 'connection mode crc is not allowed, only secure'],
    )
    assert.deepEqual(
      refusedBy(secure, crc, ENTITY_TYPE.mgr)?.why,
      mode?.why,
      'a client that claims to be a manager',
    )
    const many = { ...crc, request: { ...crc.request, modes: Array.from({ length: 5000 }, () => 77) } }
    assert.match(String(refusedBy(secure, many, ENTITY_TYPE.client)?.why), /mode 77,77,77,77 is not allowed/)
  })

  it('when its request or its proof is malformed', () => {
    const client = entityClient(credentialsOf(ENTRIES.ADMIN), BOTH, entropyFor('client'))
    const start = (payload: Buffer): AuthStep['refused'] =>
      startAuth(SERVER, { peerType: ENTITY_TYPE.client, ...client.request, payload }, EVENT).refused
    assert.equal(start(Buffer.from([99]))?.why, 'unknown authentication mode 99')
    assert.equal(start(client.request.payload.subarray(0, 9))?.why, 'truncated entity name or global_id')
    const first = startAuth(SERVER, { peerType: ENTITY_TYPE.client, ...client.request }, EVENT)
    const more = (payload: Buffer): AuthStep['refused'] =>
      continueAuth(SERVER, expectDefined(first.attempt, 'an attempt'), payload, EVENT).refused
    assert.equal(more(Buffer.from([0]))?.why, 'truncated proof')
    assert.equal(more(Buffer.from([0, 1, 0]))?.why, 'malformed proof')
    assert.equal(more(Buffer.from([0, 2]))?.why, 'unexpected request 512 instead of a proof')
  })

  it('but a client that is admitted, or is still being challenged, is not', () => {
    assert.equal(authenticate(SERVER, credentialsOf(ENTRIES.ADMIN)).step.refused, undefined)
    const client = entityClient(credentialsOf(ENTRIES.ADMIN), BOTH, entropyFor('client'))
    const first = startAuth(SERVER, { peerType: ENTITY_TYPE.client, ...client.request }, EVENT)
    assert.equal(first.refused, undefined)
  })
})

describe('a refused monitor is reported to the operator', () => {
  const monClient = (key = ENTRIES.MON.auth.key): AuthClient =>
    monAuthorizerClient(key, BOTH, 3600, { now: NOW, entropy: entropyFor('mon') })
  const why = (client: AuthClient, peerType: number = ENTITY_TYPE.mon): string | undefined =>
    refusedBy(SERVER, client, peerType)?.why

  it('when its key is not the one that monitors share', () => {
    assert.match(String(why(monClient(OTHER_KEY))), /^invalid authorizer: /)
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    const ticket = expectDefined(secrets.tickets.get(ENTITY_TYPE.mon), 'mon ticket')
    assert.equal(
      why(authorizerClient(ticket, secrets.globalId, BOTH, entropyFor('mon'))),
      'invalid authorizer: its ticket is sealed with key 2 of service mon, not with the key that all monitors share; compare the keys of mon.',
    )
  })

  it('when it connects as a client', () => {
    assert.equal(why(monClient(), ENTITY_TYPE.client), 'it sent an authorizer, but is not a monitor')
  })

  it('when it repeats an authorizer made for an earlier challenge', () => {
    const client = monClient()
    const request = { peerType: ENTITY_TYPE.mon, ...client.request }
    const more = client.more(moreReply(startAuth(SERVER, request, EVENT).reply).payload)
    assert(E.isRight(more))
    const second = startAuth(SERVER, request, { now: NOW, entropy: entropyFor('another event') })
    const attempt = expectDefined(second.attempt, 'the second attempt')
    const { refused } = continueAuth(SERVER, attempt, more.right.payload, EVENT)
    assert.deepEqual(refused?.entityName, MON_ENTITY)
    assert.equal(refused.why, 'invalid authorizer: it replies to a different challenge')
  })
})

describe('a session whose tickets are not renewed is reported to the operator', () => {
  const { secrets, step } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
  const { identity } = doneReply(step.reply)
  const why = (entityName: typeof CLIENT_ADMIN, payload: Buffer, server = SERVER): string | undefined => {
    const { keys, options } = server
    const context = { keys, options, now: utimeOfMs(NOW), entropy: entropyFor('mauth') }
    const outcome = handleMAuth({ ...identity, entityName }, 2, payload, context)
    assert.equal(outcome.result, outcome.refused?.result ?? 0)
    return outcome.refused?.why
  }
  const ticketRequest = (services: number): Buffer =>
    toBytes((w) => {
      w.u16(CEPHX_GET_PRINCIPAL_SESSION_KEY)
      const auth = expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'auth ticket')
      w.raw(buildAuthorizer(auth, secrets.globalId, 1n, undefined))
      encodeServiceTicketRequest(w, services)
    })
  const rotatingKeys = Buffer.from([0, 4])

  it('when the key of its auth ticket has been rotated out', () => {
    assert.equal(why(CLIENT_ADMIN, ticketRequest(4)), undefined)
    assert.equal(
      why(CLIENT_ADMIN, ticketRequest(4), rotated),
      'invalid ticket request: its ticket is sealed with key 2 of service auth, which was rotated out; known keys: 3, 4, 5',
    )
  })

  it('when it requests tickets or keys that it cannot get', () => {
    assert.match(String(why(CLIENT_ADMIN, ticketRequest(8))), /services 0x8/)
    assert.equal(why(CLIENT_ADMIN, rotatingKeys), 'its entity type has no rotating keys')
    assert.equal(why(OSD_0, rotatingKeys), undefined)
    const data = { ...SERVER.keys.data, secrets: new Map() }
    const empty = { ...SERVER, keys: { ...SERVER.keys, data } }
    assert.match(String(why(MGR_X, rotatingKeys, empty)), /the entity no longer exists$/)
  })

  it('when its request is malformed', () => {
    assert.equal(why(CLIENT_ADMIN, Buffer.from([4])), 'truncated request')
    assert.equal(why(CLIENT_ADMIN, Buffer.from([0, 9])), 'unknown request 2304')
    assert.equal(why(CLIENT_ADMIN, Buffer.from([0, 1])), 'malformed proof')
    assert.equal(why(CLIENT_ADMIN, ticketRequest(4).subarray(0, -1)), 'truncated ticket request')
  })
})
