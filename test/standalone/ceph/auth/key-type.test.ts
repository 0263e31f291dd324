/** Which types of keys entities may log in with, and which types of keys they receive. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import type { AuthServer } from '#ceph/auth/auth-server.ts'
import { entityClient, monAuthorizerClient, serviceAuthorizerClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { generateKey, sameKey } from '#ceph/auth/crypto-key.ts'
import { type EntityAuth, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY, rotateServices } from '#ceph/auth/key-server.ts'
import type { AuthOptions } from '#ceph/auth/options.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { NEW_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { ownAuthorizer } from '#monitor/client/session/own-authorizer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { authenticate, converse, credentialsOf, ENTRIES, entropyFor, NOW, SERVER } from './cluster.ts'
import { doneReply, refusal } from './handshake.ts'

const { aes, aes256k } = CRYPTO_TYPE
const { ADMIN, MON } = ENTRIES
const key256 = (label: string): EntityAuth['key'] =>
  generateKey(entropyFor('key'), label, utimeOfMs(NOW), aes256k)

/** A server where the administrator has `auth`, with rotating keys of type `service`. */
const serverWith = (auth: EntityAuth, service: number, allowed: readonly number[]): AuthServer => {
  const options: AuthOptions = { ...SERVER.options, loginCiphers: new Set(allowed), serviceCipher: service }
  const rotating = rotateServices(new Map(), options, utimeOfMs(NOW), entropyFor('rotating'))
  const data = {
    ...SERVER.keys.data,
    secrets: keyMapOf([{ ...ADMIN, auth }]),
    rotating: expectDefined(rotating, 'rotating keys'),
  }
  return { ...SERVER, options, keys: { ...SERVER.keys, data } }
}

const withKey = (key: EntityAuth['key']): EntityAuth => ({ ...ADMIN.auth, key })

describe('types of keys', () => {
  it("an auth ticket uses the entity's key type; other tickets use the older of entity's and service's type", () => {
    for (const [own, service, other] of [
      [aes256k, aes256k, aes256k],
      [aes256k, aes, aes],
      [aes, aes256k, aes],
    ] as const) {
      const auth = own === aes ? ADMIN.auth : withKey(key256('admin'))
      const { secrets, step } = authenticate(
        serverWith(auth, service, [aes, aes256k]),
        credentialsOf({ ...ADMIN, auth }),
      )
      const typeOf = (id: number): number | undefined => secrets.tickets.get(id)?.sessionKey.type
      assert.equal(typeOf(ENTITY_TYPE.auth), own)
      assert.equal(typeOf(ENTITY_TYPE.osd), other)
      assert.deepEqual(doneReply(step.reply).sessionKey, secrets.sessionKey)
      assert.equal(secrets.sessionKey?.length, own === aes ? 16 : 32)
    }
  })

  it('a key of a disallowed type is refused like a wrong key', () => {
    const modes = [CON_MODE.secure]
    const strong = withKey(key256('admin'))
    for (const [auth, allowed] of [
      [ADMIN.auth, aes256k],
      [strong, aes],
    ] as const) {
      const client = entityClient(credentialsOf({ ...ADMIN, auth }), modes, entropyFor('client'))
      const { step } = converse(serverWith(auth, aes, [allowed]), client, ENTITY_TYPE.client)
      const stranger = entityClient(
        credentialsOf({ ...ADMIN, auth: withKey(key256('another')) }),
        modes,
        entropyFor('client'),
      )
      const wrong = converse(serverWith(auth, aes, [aes, aes256k]), stranger, ENTITY_TYPE.client)
      assert.equal(refusal(step.reply), -13)
      assert.deepEqual(step.reply, wrong.step.reply)
    }
  })

  it('monitors authenticate each other with a shared key of type aes256k', () => {
    const key = key256('mon.')
    const keyring = keyMapOf([{ ...MON, auth: { ...MON.auth, key } }])
    const server = { ...SERVER, keys: { ...SERVER.keys, keyring } }
    const event = { now: NOW, entropy: entropyFor('mon') }
    const client = monAuthorizerClient(key, [CON_MODE.secure], 3600, event)
    const { step, client: challenged } = converse(server, client, ENTITY_TYPE.mon)
    const done = doneReply(step.reply)
    assert.deepEqual(done.identity.entityName, MON_ENTITY)
    const secrets = challenged.done(done)
    assert(secrets._tag === 'Right')
    assert.deepEqual(secrets.right.sessionKey, done.sessionKey)
  })

  it('a committed key of the monitors replaces the one in their keyring files, if the cluster has a policy', () => {
    const [inFile, committed] = [key256('old'), key256('new')]
    const keyring = keyMapOf([{ ...MON, auth: { ...MON.auth, key: inFile } }])
    const secrets = keyMapOf([{ ...MON, auth: { ...MON.auth, key: committed } }])
    const keys = { data: { ...SERVER.keys.data, secrets }, keyring }
    const replyTo = (key: EntityAuth['key'], isMonKeyCommitted: boolean): string => {
      const server = { ...SERVER, keys, options: { ...SERVER.options, isMonKeyCommitted } }
      const event = { now: NOW, entropy: entropyFor('mon') }
      const client = monAuthorizerClient(key, [CON_MODE.secure], 3600, event)
      return converse(server, client, ENTITY_TYPE.mon).step.reply._tag
    }
    assert.deepEqual([replyTo(committed, true), replyTo(inFile, true)], ['AuthDone', 'AuthBadMethod'])
    assert.deepEqual([replyTo(committed, false), replyTo(inFile, false)], ['AuthBadMethod', 'AuthDone'])
  })

  it('a monitor outside the quorum also tries the key in its keyring file', () => {
    const keysWith = (label: string) => keyMapOf([{ ...MON, auth: { ...MON.auth, key: key256(label) } }])
    const { state } = new SimulatedQuorum({ size: 3, seed: 1 }).mon(0)
    const auth = { ...state.services.auth, keys: { ...state.services.auth.keys, secrets: keysWith('old') } }
    const returned = {
      ...state,
      config: { ...state.config, keyring: keysWith('new') },
      services: { ...state.services, auth },
      monmap: { ...state.monmap, ciphers: NEW_CIPHERS },
    }
    const peer = { ...SERVER, keys: { ...SERVER.keys, keyring: keysWith('new') } }
    const replies = Array.from({ length: 8 }, (_, attempt) => {
      const client = ownAuthorizer(returned, ENTITY_TYPE.mon, {
        now: NOW,
        entropy: entropyFor(`attempt ${attempt}`),
      })
      assert(client !== undefined)
      return converse(peer, client, ENTITY_TYPE.mon).step.reply._tag
    })
    assert.deepEqual(new Set(replies), new Set(['AuthDone', 'AuthBadMethod']))
  })

  it('a monitor can create an authorizer for a manager with service keys of either type', () => {
    for (const service of [aes, aes256k]) {
      const { keys, options } = serverWith(ADMIN.auth, service, [aes])
      const client = serviceAuthorizerClient(keys, options, ENTITY_TYPE.mgr, {
        now: NOW,
        entropy: entropyFor('mgr'),
      })
      assert(client !== undefined)
    }
  })
})

describe('a pending key', () => {
  const pendingKey = key256('pending')
  const auth: EntityAuth = { ...ADMIN.auth, pendingKey }
  const server = serverWith(auth, aes, [aes, aes256k])

  it('authenticates its entity, as the current key does', () => {
    for (const key of [ADMIN.auth.key, pendingKey]) {
      const { step } = authenticate(server, credentialsOf({ ...ADMIN, auth: withKey(key) }))
      const { proved } = doneReply(step.reply).identity
      assert(proved !== undefined && sameKey(proved.key, key))
    }
  })
})
