/** Open sessions, while the key or the capability of their entity changes. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { CEPHX_GET_AUTH_SESSION_KEY, encodeAuthenticate } from '#ceph/auth/cephx/protocol.ts'
import { calcClientServerChallenge } from '#ceph/auth/crypto.ts'
import { sameKey } from '#ceph/auth/crypto-key.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import {
  ENTITY_TYPE,
  type EntityName,
  parseEntityName,
  printEntityName,
} from '#ceph/codec/type/entity-name.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { authServerOf } from '#monitor/client/session/handshake.ts'
import { authenticate, credentialsOf } from '#test/standalone/ceph/auth/cluster.ts'
import { doneReply } from '#test/standalone/ceph/auth/handshake.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const TICKET_TTL_MS = 30_000
const CLOSED = 'it has missed what it may have again'
const OTHER_KEY = 'AQAAAAAAAAAAABAAAQEBAQEBAQEBAQEBAQEBAQ=='

describe('an open session', () => {
  let quorum: SimulatedQuorum
  let count = 0
  let entity = ''
  let client: SimulatedClient

  before(() => {
    const options = { monclave_release: 'tentacle', auth_service_ticket_ttl: String(TICKET_TTL_MS / 1000) }
    quorum = new SimulatedQuorum({ size: 3, seed: 7, options })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
  })

  const run = (prefix: string, fields: Record<string, unknown> = {}): void =>
    assert.equal(quorum.ask(0, { prefix, entity, ...fields }).code, 0, prefix)

  const logIn = (
    cap: string,
    entityName: EntityName = { type: ENTITY_TYPE.client, id: `app${++count}` },
  ): void => {
    entity = printEntityName(entityName)
    run('auth add', { caps: ['mon', cap] })
    quorum.wait(1000)
    const proved = expectDefined(entryOf(quorum.mon(1).state.services.auth.keys.secrets, entityName), entity)
    const caps = parseMonCap(cap)
    assert(E.isRight(caps))
    const identity = { entityName, globalId: 9n, globalIdStatus: 'NEW_OK', caps: caps.right, proved } as const
    client = quorum.client(1, {
      ...(entityName.type === ENTITY_TYPE.osd ? peerOf(0) : adminPeer(4000 + count)),
      identity,
    })
  }

  const importKey = (key: string, cap: string): void => {
    const admin = quorum.client(0, adminPeer(5000 + count))
    const keyring = `[${entity}]\nkey = ${key}\ncaps ${cap === '' ? 'osd = "allow r"' : `mon = "${cap}"`}\n`
    const tid = admin.commandText('{"prefix": "auth import"}', Buffer.from(keyring))
    quorum.until(() => admin.replies(tid).length > 0)
    assert.equal(admin.replies(tid)[0]?.result, 0)
  }

  /** What the session can do, after a tick has passed. */
  const abilities = (): string => {
    quorum.wait(6000)
    const mapCount = client.all('MOSDMap').length
    client.subscribe('osdmap', 0n, true)
    const tids = [
      client.command({ prefix: 'osd stat' }),
      client.command({ prefix: 'osd unset', key: 'noout' }),
    ]
    quorum.wait(2000)
    const [canRead, canWrite] = tids.map((tid) => client.replies(tid)[0]?.result === 0)
    const found = { maps: client.all('MOSDMap').length > mapCount, read: canRead, write: canWrite }
    return (
      client.closed ??
      Object.entries(found)
        .flatMap(([name, can]) => (can === true ? [name] : []))
        .join()
    )
  }

  it('continues after `auth rotate`, `auth import` and `auth commit-pending`', () => {
    logIn('allow rw')
    run('auth rotate')
    assert.equal(abilities(), 'maps,read,write')
    importKey(OTHER_KEY, 'allow rw')
    run('auth get-or-create-pending')
    run('auth commit-pending')
    quorum.wait(TICKET_TTL_MS)
    assert.equal(abilities(), 'maps,read,write')
  })

  it('follows `auth caps`, and keeps receiving maps without any capability for monitors', () => {
    logIn('allow r')
    run('auth caps', { caps: ['mon', 'allow rw'] })
    assert.equal(abilities(), 'maps,read,write')
    run('auth caps', { caps: ['osd', 'allow r'] })
    assert.equal(abilities(), 'maps')
  })

  it('can lose permissions after its key was replaced, but gains none', () => {
    logIn('allow r')
    importKey(OTHER_KEY, 'allow *')
    assert.equal(abilities(), 'maps,read')
    run('auth caps', { caps: ['mon', 'allow command fsid'] })
    assert.equal(abilities(), 'maps')
  })

  it('loses its subscription to the config-key store with the capability', () => {
    logIn('allow *')
    client.subscribe('kv:secret', 0n)
    quorum.wait(1000)
    const updates = client.all('MKVData').length
    assert.equal(updates, 1)
    run('auth caps', { caps: ['mon', 'allow r'] })
    quorum.ask(0, { prefix: 'config-key set', key: 'secret', val: 'x' })
    client.subscribe('kv:', 0n)
    quorum.wait(1000)
    assert.equal(client.all('MKVData').length, updates)
  })

  it('gets nothing after `auth rm`, although the name gets a new key at once', () => {
    logIn('allow *')
    run('auth rm')
    importKey(OTHER_KEY, 'allow *')
    assert.equal(abilities(), '')
  })

  it('makes a pending key the active one by renewing its auth ticket with it', () => {
    logIn('allow r')
    run('auth get-or-create-pending')
    const name = expectDefined(parseEntityName(entity), entity)
    const stored = () => expectDefined(entryOf(quorum.mon(0).state.services.auth.keys.secrets, name), entity)
    const pendingKey = expectDefined(stored().pendingKey, 'a pending key')
    const credentials = credentialsOf({ name, auth: stored() })
    const { secrets, step } = authenticate(authServerOf(quorum.mon(0).state), credentials)
    const { identity } = doneReply(step.reply)
    const challenge = expectDefined(identity.serverChallenge, 'a challenge')
    const payload = toBytes((w) => {
      w.u16(CEPHX_GET_AUTH_SESSION_KEY)
      encodeAuthenticate(w, {
        structV: 3,
        clientChallenge: 6n,
        key: calcClientServerChallenge(pendingKey, challenge, 6n),
        oldTicket: expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'an auth ticket').ticket,
        otherKeys: 0,
      })
    })
    const daemon = quorum.client(1, { ...adminPeer(6000), identity })
    daemon.send({ _tag: 'MAuth', version: 0n, protocol: 2, payload, monmapEpoch: 0 })
    quorum.until(() => sameKey(stored().key, pendingKey), 30_000, 'the promotion of the pending key')
  })

  it('of the listed manager follows its pending key, unlike other sessions of the old key, and unlike after `auth rotate`', () => {
    const entityName = { type: ENTITY_TYPE.mgr, id: 'x' }
    logIn('allow profile mgr', entityName)
    const proved = expectDefined(entryOf(quorum.mon(1).state.services.auth.keys.secrets, entityName), entity)
    const caps = E.getOrElseW(() => assert.fail())(parseMonCap('allow profile mgr'))
    const [manager, thief] = [71n, 72n].map((globalId) =>
      quorum.client(1, {
        ...adminPeer(Number(globalId)),
        type: ENTITY_TYPE.mgr,
        identity: { entityName, globalId, globalIdStatus: 'NEW_OK', caps, proved },
      }),
    )
    const readKey = (): readonly boolean[] => {
      manager?.send({ ...beaconOf('x', 71n), fsid: quorum.mon(0).state.monmap.fsid })
      quorum.wait(3000)
      return [manager, thief, client].map((one = client) => {
        const tid = one.command({ prefix: 'auth get', entity })
        quorum.wait(500)
        return one.replies(tid)[0]?.result === 0
      })
    }
    assert.deepEqual(readKey(), [true, true, true])
    for (let round = 0; round < 2; round++) {
      run('auth get-or-create-pending')
      quorum.wait(500)
      run('auth commit-pending')
      assert.deepEqual(readKey(), [true, false, false])
    }
    run('auth rotate')
    assert.deepEqual(readKey(), [false, false, false])
  })

  it('is closed when its key is back, however late, so that its client repeats what it has missed', () => {
    logIn('allow rw')
    const { data: key } = quorum.ask(0, { prefix: 'auth get-key', entity })
    run('auth rm')
    assert.equal(abilities(), '')
    quorum.wait(2 * TICKET_TTL_MS)
    // Without a capability for monitors, the client could not log in again.
    importKey(key, '')
    assert.equal(abilities(), 'maps')
    run('auth caps', { caps: ['mon', 'allow rw'] })
    assert.equal(abilities(), CLOSED)
  })

  for (const [what, miss] of [
    ['subscription', () => client.subscribe('kv:', 0n)],
    ['message', () => client.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })],
  ] as const)
    it(`is closed when \`auth caps\` allows a ${what} that it was denied, and not before`, () => {
      logIn('allow *')
      run('auth caps', { caps: ['mon', 'allow command fsid'] })
      quorum.wait(1000)
      miss()
      run('auth caps', { caps: ['mon', 'allow command status'] })
      assert.equal(abilities(), 'maps')
      run('auth caps', { caps: ['mon', 'allow *'] })
      assert.equal(abilities(), CLOSED)
    })

  it('of an OSD still reports to the leader after a mistake in `auth caps`', () => {
    logIn('allow profile osd', { type: ENTITY_TYPE.osd, id: '0' })
    quorum.ask(0, { prefix: 'osd create' })
    run('auth caps', { caps: ['osd', 'allow *'] })
    quorum.wait(1000)
    client.send(bootOf(0))
    quorum.until(() => osdIsUp(quorum.mon(0).state.services.osdmap.map, 0))
  })
})
