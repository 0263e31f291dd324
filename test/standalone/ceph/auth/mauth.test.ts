import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as fc from 'fast-check'
import { expectDefined } from '#base/assert.ts'
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import { NO_CAPS } from '#ceph/auth/cephx/auth-ticket.ts'
import { buildAuthorizer } from '#ceph/auth/cephx/authorizer.ts'
import {
  CEPHX_GET_AUTH_SESSION_KEY,
  CEPHX_GET_PRINCIPAL_SESSION_KEY,
  CEPHX_GET_ROTATING_KEY,
  decodeResponseHeader,
  encodeAuthenticate,
  encodeServiceTicketRequest,
  NO_TICKET,
  SECRET_ID_SHARED,
} from '#ceph/auth/cephx/protocol.ts'
import {
  buildTicketBlob,
  readTicketReply,
  type ServiceTicket,
  createSessionAuthInfo,
} from '#ceph/auth/cephx/service-ticket.ts'
import { AUTH_METHOD, type AuthIdentity } from '#ceph/auth/contract.ts'
import { calcClientServerChallenge, readSealedBlob, USAGE } from '#ceph/auth/crypto.ts'
import { handleMAuth, type MAuthOutcome } from '#ceph/auth/mauth.ts'
import { AUTH_ERRNO } from '#ceph/auth/refusal.ts'
import { decodeRotatingSecrets } from '#ceph/auth/rotating-secrets.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { type EntityName, ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import {
  authenticate,
  CLIENT_ADMIN,
  credentialsOf,
  entropyFor,
  ENTRIES,
  MGR_X,
  NOW,
  OSD_0,
  SERVER,
} from './cluster.ts'
import { doneReply } from './handshake.ts'

const context = {
  keys: SERVER.keys,
  options: SERVER.options,
  now: utimeOfMs(NOW),
  entropy: entropyFor('mauth'),
}

const identityOf = (entityName: EntityName): AuthIdentity => ({
  entityName,
  globalId: 4099n,
  globalIdStatus: 'NEW_OK',
  caps: ALLOW_ALL,
})

const ask = (entity: EntityName, payload: Buffer): MAuthOutcome =>
  handleMAuth(identityOf(entity), AUTH_METHOD.cephx, payload, context)

const ticketRequest = (auth: ServiceTicket, globalId: bigint, keys: number): Buffer =>
  toBytes((w) => {
    w.u16(CEPHX_GET_PRINCIPAL_SESSION_KEY)
    w.raw(buildAuthorizer(auth, globalId, 99n, undefined))
    encodeServiceTicketRequest(w, keys)
  })

const rotatingRequest = Buffer.from([0x00, 0x04])

const adminSession = (): { auth: ServiceTicket; globalId: bigint } => {
  const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
  return {
    auth: expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'auth ticket'),
    globalId: secrets.globalId,
  }
}

describe('MAuth', () => {
  it("returns tickets encrypted with the auth ticket's session key", () => {
    const { auth, globalId } = adminSession()
    const outcome = ask(CLIENT_ADMIN, ticketRequest(auth, globalId, 0x35))
    const r = new Reader(outcome.payload)
    assert.deepEqual(decodeResponseHeader(r), { requestType: CEPHX_GET_PRINCIPAL_SESSION_KEY, status: 0 })
    const tickets = readTicketReply(r, auth.sessionKey, new Map())
    assert(E.isRight(tickets))
    assert.deepEqual(
      tickets.right.map((t) => t.serviceId),
      [ENTITY_TYPE.mon, ENTITY_TYPE.osd, ENTITY_TYPE.mgr],
    )
    assert.equal(r.remaining, 0)
    assert.equal(outcome.result, 0)
  })

  it('replies with EACCES and an empty list when no requested service has keys', () => {
    const { auth, globalId } = adminSession()
    const outcome = ask(CLIENT_ADMIN, ticketRequest(auth, globalId, 0x08))
    assert.equal(outcome.result, AUTH_ERRNO.EACCES)
    const r = new Reader(outcome.payload)
    assert.equal(decodeResponseHeader(r).status, AUTH_ERRNO.EACCES)
    assert.equal(r.remaining, 5)
  })

  it("replies with EACCES to an authorizer with another's global id", () => {
    const { auth, globalId } = adminSession()
    assert.equal(ask(CLIENT_ADMIN, ticketRequest(auth, globalId + 3n, 0x35)).result, AUTH_ERRNO.EACCES)
  })

  it('returns tickets only to a client that presents its own auth ticket', () => {
    const { secrets } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    const { globalId } = secrets
    for (const [service, ticket] of secrets.tickets) {
      const { result, refused } = ask(CLIENT_ADMIN, ticketRequest(ticket, globalId, 0x35))
      assert.equal(
        result,
        service === ENTITY_TYPE.auth ? 0 : AUTH_ERRNO.EACCES,
        `ticket for service ${service}`,
      )
      assert.equal(refused?.kind, service === ENTITY_TYPE.auth ? undefined : 'BadAuthorizer')
    }
    const auth = expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'auth ticket')
    assert.equal(ask(MGR_X, ticketRequest(auth, globalId, 0x35)).result, AUTH_ERRNO.EACCES)
    const other = { ...identityOf(CLIENT_ADMIN), globalId: globalId + 1n }
    const asked = handleMAuth(other, AUTH_METHOD.cephx, ticketRequest(auth, globalId, 0x35), context)
    assert.equal(asked.result, AUTH_ERRNO.EACCES)
  })

  it('refuses a ticket encrypted with the key that monitors share', () => {
    const sessionKey = ENTRIES.OSD.auth.key
    for (const serviceId of [ENTITY_TYPE.mon, ENTITY_TYPE.auth]) {
      const info = createSessionAuthInfo(
        serviceId,
        { id: SECRET_ID_SHARED, secret: ENTRIES.MON.auth.key, ttlSeconds: 60 },
        { name: CLIENT_ADMIN, globalId: 4099n, caps: NO_CAPS },
        { now: context.now, entropy: context.entropy, label: 'shared', keyType: sessionKey.type },
      )
      const ticket = { ...info, sessionKey, ticket: buildTicketBlob({ ...info, sessionKey }) }
      assert.equal(ask(CLIENT_ADMIN, ticketRequest(ticket, 4099n, 0x35)).result, AUTH_ERRNO.EACCES)
    }
  })

  it("returns the rotating keys of a daemon's type, encrypted with the daemon's key", () => {
    const outcome = ask(OSD_0, rotatingRequest)
    const r = new Reader(outcome.payload)
    assert.deepEqual(decodeResponseHeader(r), { requestType: CEPHX_GET_ROTATING_KEY, status: 0 })
    const secrets = readSealedBlob(r, ENTRIES.OSD.auth.key, USAGE.rotatingSecrets, decodeRotatingSecrets)
    assert.deepEqual(secrets, E.right(SERVER.keys.data.rotating.get(ENTITY_TYPE.osd)))
    assert.equal(r.remaining, 0)
  })

  it('gives nothing to a session whose entity was removed, although the name exists again', () => {
    const { auth, globalId } = adminSession()
    const identity = { ...identityOf(ENTRIES.ADMIN.name), globalId }
    const results = ([undefined, 'replaced', 'removed'] as const).map(
      (keyStatus) =>
        handleMAuth(
          { ...identity, keyStatus },
          AUTH_METHOD.cephx,
          ticketRequest(auth, globalId, ENTITY_TYPE.osd),
          context,
        ).result,
    )
    assert.deepEqual(results, [0, 0, -13])
  })

  it('has no rotating keys for clients', () => {
    assert.equal(ask(CLIENT_ADMIN, rotatingRequest).result, AUTH_ERRNO.EACCES)
  })

  describe('renews the auth ticket', () => {
    const { secrets, step } = authenticate(SERVER, credentialsOf(ENTRIES.ADMIN))
    const { identity } = doneReply(step.reply)
    const old = expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'auth ticket')
    const challenge = expectDefined(identity.serverChallenge, 'the challenge of the handshake')
    const renewal = (shown: ServiceTicket['ticket'], otherKeys: number): Buffer =>
      toBytes((w) => {
        w.u16(CEPHX_GET_AUTH_SESSION_KEY)
        encodeAuthenticate(w, {
          structV: 3,
          clientChallenge: 6n,
          key: calcClientServerChallenge(ENTRIES.ADMIN.auth.key, challenge, 6n),
          oldTicket: shown,
          otherKeys,
        })
      })
    const renew = (from: AuthIdentity, payload: Buffer): MAuthOutcome =>
      handleMAuth(from, AUTH_METHOD.cephx, payload, context)

    it('with the old session key, together with other tickets, and without a connection secret', () => {
      const outcome = renew(identity, renewal(old.ticket, 0x35))
      assert.equal(outcome.result, 0)
      const r = new Reader(outcome.payload)
      assert.deepEqual(decodeResponseHeader(r), { requestType: CEPHX_GET_AUTH_SESSION_KEY, status: 0 })
      const oldKeys = new Map([[ENTITY_TYPE.auth, old.sessionKey]])
      const auth = readTicketReply(r, ENTRIES.ADMIN.auth.key, oldKeys)
      assert(E.isRight(auth))
      assert.equal(r.blob().length, 0)
      const sessionKey = expectDefined(auth.right[0], 'an auth ticket').sessionKey
      const others = readTicketReply(new Reader(r.blob()), sessionKey, new Map())
      assert(E.isRight(others))
      assert.equal(others.right.length, 3)
      assert.equal(r.remaining, 0)
    })

    it('only for a client that presents it, on the connection that received the challenge', () => {
      assert.equal(renew(identity, renewal(NO_TICKET, 0x35)).result, AUTH_ERRNO.EACCES)
      assert.equal(
        renew({ ...identity, globalId: 4102n }, renewal(old.ticket, 0x35)).result,
        AUTH_ERRNO.EACCES,
      )
      assert.equal(
        renew({ ...identity, serverChallenge: 1n }, renewal(old.ticket, 0x35)).result,
        AUTH_ERRNO.EACCES,
      )
      assert.equal(renew(identityOf(CLIENT_ADMIN), renewal(old.ticket, 0x35)).result, AUTH_ERRNO.EACCES)
    })
  })

  it('replies with EPERM to a truncated request and EINVAL to an unknown one', () => {
    assert.equal(ask(OSD_0, Buffer.from([4])).result, AUTH_ERRNO.EPERM)
    assert.equal(ask(OSD_0, Buffer.from([0, 9])).result, AUTH_ERRNO.EINVAL)
  })

  it('replies with an empty payload under method none', () => {
    assert.deepEqual(handleMAuth(identityOf(OSD_0), AUTH_METHOD.none, rotatingRequest, context), {
      result: 0,
      payload: Buffer.alloc(0),
    })
  })

  it('does not throw whatever it is sent', async () => {
    const { auth, globalId } = adminSession()
    const request = ticketRequest(auth, globalId, 0x35)
    await fc.assert(
      fc.property(fc.nat(request.length * 8 - 1), fc.nat(request.length), (bit, cut) => {
        const damaged = Buffer.from(request)
        damaged.writeUInt8(damaged.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3)
        ask(CLIENT_ADMIN, damaged)
        ask(CLIENT_ADMIN, request.subarray(0, cut))
      }),
      { numRuns: 1000 },
    )
  })
})
