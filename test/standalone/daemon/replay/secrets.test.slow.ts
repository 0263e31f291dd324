/**
 * A recording has no key, no value of `config-key` and no random bytes, and still replays. A file begins at every step, so each
 * state that the monitors pass through is searched too.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { type AuthReply, CON_MODE } from '#ceph/auth/contract.ts'
import { type CryptoKey, generateKey, printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertReplays, livesOf, Recording } from '#tools/replay/recording.ts'

const PEON = 1
const TOKEN = 'token-of-the-live-page'
const VALUES = {
  plain: 'a-plain-password',
  escaped: 'line-of-an-ssh-key',
  divided: 'value-in-a-second-piece',
  input: 'value-from-a-file',
  disk: 'key-of-an-encrypted-disk',
  wideDisk: 'key-of-a-disk-in-utf-16',
}

const PASSWORDS = {
  conf: 'password-in-ceph-conf',
  first: 'password-of-keystone-1',
  second: 'password-of-keystone-2',
  quoted: 'password-with-quotes',
  module: 'password-of-a-module',
  number: '8675309123',
  assimilated: 'password-from-a-file',
  conflicting: 'password-that-conflicts',
  asKey: 'password-as-a-config-key',
  told: 'password-told-to-a-monitor',
  injected: 'password-that-is-injected',
  argument: 'password-for-the-manager',
  managerInput: 'password-in-the-input',
}

const newKey = (sec: number): CryptoKey => generateKey(randomBytes(32), 'key', { sec, nsec: 0 })
const GIVEN = [1, 2, 3, 4, 5].map(newKey)
const given = (i: number): string => printCryptoKey(expectDefined(GIVEN[i], 'a key'))

/** Sends every command that takes or gives a secret through a peon, and lets a monitor copy the store. */
const useSecrets = (quorum: SimulatedQuorum): void => {
  const client = quorum.client(PEON)
  const ask = (fields: Readonly<Record<string, unknown>>, input: string | Buffer = ''): void => {
    const tid = client.commandText(JSON.stringify(fields), Buffer.from(input))
    quorum.until(() => client.replies(tid).length > 0)
    assert.equal(client.replies(tid)[0]?.result, 0, client.replies(tid)[0]?.text)
  }
  const uuid = (n: number): string => `00000000-0000-4000-8000-00000000000${n}`
  // The second waits for the first.
  client.setKey('first', VALUES.plain)
  ask({ prefix: 'config-key set', key: 'escaped', val: `"é\n${VALUES.escaped}\\` })
  ask({ prefix: 'config-key set', key: 'input' }, `\0${VALUES.input}`)
  const cmd = ['{"prefix":"config-key set","key":"divided","val":"first', `${VALUES.divided}"}`]
  const { fsid } = quorum.mon(0).state.config
  const divided = client.send({ _tag: 'MMonCommand', version: 0n, fsid, cmd, data: Buffer.alloc(0) })
  quorum.until(() => client.replies(divided).length > 0)
  assert.equal(client.replies(divided)[0]?.result, 0)
  ask({ prefix: 'config-key get', key: 'escaped' })
  ask({ prefix: 'config-key dump' })
  ask({ prefix: 'auth get-or-create', entity: 'client.new', caps: ['mon', 'allow r'], format: 'json' })
  ask({ prefix: 'auth import' }, `[client.given]\nkey = ${given(0)}\ncaps mon = "allow r"\n`)
  ask({ prefix: 'auth ls', format: 'xml' })
  ask({ prefix: 'log', logtext: [`a key in the wrong place: ${given(0)}`] })
  const params = { cephx_secret: given(1), cephx_lockbox_secret: given(2), dmcrypt_key: VALUES.disk }
  ask({ prefix: 'osd new', uuid: uuid(1) }, JSON.stringify(params))
  const words = `\ufeffcephx_secret=${given(3)} cephx_lockbox_secret=${given(4)} dmcrypt_key=${VALUES.wideDisk}`
  ask({ prefix: 'osd new', uuid: uuid(2) }, Buffer.from(words, 'utf16le'))
  quorum.start(2)
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  ask({ prefix: 'mon scrub' })
  quorum.wait(500)
}

/** Sets and reads passwords in every way, through a peon, beside a client that subscribes to them. */
const usePasswords = (quorum: SimulatedQuorum): void => {
  const client = quorum.client(PEON)
  const what = new Map(['config', 'kv:config/'].map((name) => [name, { start: 0n, onetime: false }]))
  client.send({ _tag: 'MMonSubscribe', what, hostname: '' })
  const ask = (fields: Readonly<Record<string, unknown>>, input = ''): string => {
    const tid = client.commandText(JSON.stringify(fields), Buffer.from(input))
    quorum.until(() => client.replies(tid).length > 0)
    assert.equal(client.replies(tid)[0]?.result, 0, client.replies(tid)[0]?.text)
    return String(client.replies(tid)[0]?.data)
  }
  const set = (name: string, value: string, force = false): string =>
    ask({ prefix: 'config set', who: 'global', name, value, force })
  for (const value of [PASSWORDS.first, PASSWORDS.second, PASSWORDS.second])
    set('rgw_keystone_admin_password', value)
  set('rgw_keystone_admin_token', `"é\n${PASSWORDS.quoted}\\`)
  set('mgr/dashboard/ALERTMANAGER_API_HOST', PASSWORDS.module, true)
  set('mgr/influx/password', PASSWORDS.number, true)
  const conf = `[global]\nrgw sts key = "${PASSWORDS.assimilated}" # new\nrgw_keystone_admin_password = ${PASSWORDS.conflicting}\nmon_max_pg_per_osd = 300\n`
  assert.ok(ask({ prefix: 'config assimilate-conf' }, conf).includes(PASSWORDS.conflicting))
  ask({ prefix: 'config-key set', key: 'config/client/rgw_ldap_secret', val: PASSWORDS.asKey })
  assert.ok(ask({ prefix: 'config dump', format: 'json' }).includes(PASSWORDS.quoted))
  for (const prefix of ['config dump', 'config log']) ask({ prefix })
  ask({ prefix: 'config get', who: 'client', key: 'rgw_sts_key' })
  ask({ prefix: 'config reset', num: 2 })
  client.commandText(
    JSON.stringify({ prefix: 'dashboard ac-user-create', password: PASSWORDS.argument }),
    Buffer.from(PASSWORDS.managerInput),
  )
  const { fsid } = quorum.mon(0).state.config
  for (const fields of [
    { prefix: 'config set', var: 'rgw_keystone_admin_user', val: [PASSWORDS.told] },
    { prefix: 'injectargs', injected_args: ['--rgw-keystone-admin-user', PASSWORDS.injected] },
  ])
    client.send({ _tag: 'MCommand', fsid, cmd: [JSON.stringify(fields)], data: Buffer.alloc(0) })
  quorum.wait(500)
}

/** Logs in as `client.given`; gives the secrets of the session. */
const logIn = (recording: Recording, quorum: SimulatedQuorum): readonly Buffer[] => {
  const replyTo = (unstamped: UnstampedEvent): AuthReply => {
    const effects = recording.step({
      ...unstamped,
      ...quorum.stampOf(quorum.mon(0)),
      entropy: randomBytes(32),
    })
    return expectDefined(
      effects.find((effect) => effect._tag === 'AuthReplyReady'),
      'a reply',
    ).reply
  }
  const entityName = { type: ENTITY_TYPE.client, id: 'given' }
  const credentials = {
    entityName,
    key: expectDefined(GIVEN[0], 'a key'),
    globalId: 0n,
    oldTicket: undefined,
    wantedServices: 0x25,
  }
  const client = entityClient(credentials, [CON_MODE.secure], randomBytes(32))
  const attempt = { attempt: 1_000_000, socketAddr: adminPeer(1).socketAddr }
  const challenge = replyTo({
    _tag: 'AuthRequestReceived',
    ...attempt,
    peerType: ENTITY_TYPE.client,
    ...client.request,
  })
  assert.equal(challenge._tag, 'AuthReplyMore')
  const proof = client.more(challenge.payload)
  assert.ok(E.isRight(proof))
  const done = replyTo({ _tag: 'AuthRequestMoreReceived', ...attempt, payload: proof.right.payload })
  assert.equal(done._tag, 'AuthDone')
  const secrets = proof.right.next.done(done)
  assert.ok(E.isRight(secrets))
  recording.step({
    _tag: 'ConnectionReady',
    connection: attempt.attempt,
    peer: { ...adminPeer(1), identity: done.identity },
    ...quorum.stampOf(quorum.mon(0)),
  })
  recording.step({ _tag: 'KeepaliveReceived', connection: attempt.attempt, ...quorum.stampOf(quorum.mon(0)) })
  return [
    done.connectionSecret,
    ...[...secrets.right.tickets.values()].map(({ sessionKey }) => sessionKey.secret),
  ]
}

describe('the recording of a quorum that handles secrets', () => {
  let files: readonly (readonly Buffer[])[]
  let all: Buffer
  let keys: readonly CryptoKey[]
  let sessionSecrets: readonly Buffer[]
  let randomness: readonly Buffer[]

  before(() => {
    const options = {
      monclave_metrics_token: TOKEN,
      rgw_keystone_barbican_password: PASSWORDS.conf,
      paxos_min: '3',
      paxos_trim_min: '2',
    }
    const quorum = new SimulatedQuorum({ size: 3, seed: 5, writeMsMax: [4, 4, 4], options })
    const lives = livesOf(quorum)
    for (const index of [0, 1]) quorum.start(index)
    quorum.until(() => quorum.isQuorum(0, 1))
    usePasswords(quorum)
    useSecrets(quorum)
    assert.ok(quorum.log.some((line) => line.includes('store sync (full)')))
    const compared = lives
      .flatMap(({ events }) => events)
      .filter((event) => 'message' in event && event.message._tag === 'MMonScrub')
    assert.ok(compared.length > 0)
    const { secrets, rotating } = quorum.mon(0).state.services.auth.keys
    keys = [
      ...[...secrets.values()].map(({ auth }) => auth.key),
      ...[...rotating.values()].flatMap((service) => [...service.secrets.values()].map(({ key }) => key)),
    ]
    randomness = lives.flatMap(({ events }) => events.map(({ entropy }) => entropy.subarray(0, 8)))
    const recordings = lives.map((life) => new Recording(life, { stepsPerFile: 1 }))
    sessionSecrets = logIn(expectDefined(recordings[0], 'the leader'), quorum)
    files = recordings.map((recording) => recording.files())
    all = Buffer.concat(files.flat())
  })

  const found = (text: string): boolean => all.includes(text) || all.includes(text, 'utf16le')

  it('has no key, as bytes or as text', () => {
    assert.ok(keys.length > 20 && found('client.given'))
    assert.deepEqual(
      keys.filter((key) => all.includes(key.secret) || found(printCryptoKey(key))),
      [],
    )
  })

  it('has no value of config-key, and not the token of the status page', () => {
    assert.ok(found('dm-crypt/osd/'))
    assert.deepEqual([...Object.values(VALUES), TOKEN].filter(found), [])
  })

  it('has no password in an option, or in a command for the manager', () => {
    assert.ok(found('rgw_keystone_admin_password') && found('dashboard ac-user-create'))
    assert.deepEqual(Object.values(PASSWORDS).filter(found), [])
  })

  it('has no secret of a session, and no random bytes of an event', () => {
    assert.ok(sessionSecrets.length > 2)
    const secrets = [...sessionSecrets, ...randomness.filter((_, i) => i % 10 === 0)]
    assert.deepEqual(
      secrets.filter((secret) => all.includes(secret)),
      [],
    )
  })

  it('replays as recorded', () => {
    for (const [i, ofLife] of files.entries()) assert.ok(assertReplays(ofLife, `process ${i}`) > 20)
  })
})
