import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import { authorizerNoneClient, entityClient, monAuthorizerClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE, type AuthClient, type AuthReply } from '#ceph/auth/contract.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { entityAddr, portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { ACK_DELAY_MS } from '#io/net/limit.ts'
import { listeningPeer, testPeer, until, type Mode, type TestPeer } from '#test/standalone/io/net/loopback.ts'
import { makeQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph, startRealMon, type RealMon } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const CEPH_MSG_PING = 2
const CEPH_MSG_MON_GET_MAP = 5
const CEPH_MSG_MON_MAP = 4

const bare = (type: number): RawMessage => ({
  seq: 0n,
  tid: 7n,
  type,
  priority: 127,
  version: 1,
  compat: 1,
  front: Buffer.alloc(0),
  middle: Buffer.alloc(0),
  data: Buffer.alloc(0),
})

describe('the messenger and real 16.2.15 programs', () => {
  let mon: RealMon
  let keys: ReadonlyMap<string, CryptoKey>
  const peers: TestPeer[] = []
  const keep = (peer: TestPeer): TestPeer => {
    peers.push(peer)
    return peer
  }

  before(function () {
    if (!haveCeph()) {
      console.log('      skipped: ceph-mon is not installed')
      this.skip()
    }
    mon = startRealMon(makeQuorum(PORT, ['real'], [], [], 'both'))
    // Returns once there is a quorum that serves clients.
    mon.ok(['mon', 'stat'])
    const keyring = parseKeyring(mon.keyring)
    assert(E.isRight(keyring))
    keys = new Map([...keyring.right.values()].map(({ name, auth }) => [printEntityName(name), auth.key]))
  })
  afterEach(async () => {
    await Promise.all(peers.map(({ messenger }) => messenger.shutdown()()))
    peers.length = 0
  })
  after(() => mon.stop())

  const admin = (mode: Mode): AuthClient =>
    entityClient(
      {
        entityName: { type: ENTITY_TYPE.client, id: 'admin' },
        key: expectDefined(keys.get('client.admin'), 'a key'),
        globalId: 0n,
        oldTicket: undefined,
        wantedServices: 0x20,
      },
      [CON_MODE[mode]],
      randomBytes(32),
    )
  const other = (mode: Mode): AuthClient =>
    monAuthorizerClient(expectDefined(keys.get('mon.'), 'a key'), [CON_MODE[mode]], 3600, {
      now: Date.now(),
      entropy: randomBytes(32),
    })

  for (const mode of ['crc', 'secure'] satisfies Mode[]) {
    it(`a client of ours gets the monmap in ${mode} mode`, async () => {
      const cli = keep(testPeer({ type: 'client', authClientFor: () => admin(mode) }))
      const connection = cli.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.addrs })
      cli.messenger.send(connection, bare(CEPH_MSG_MON_GET_MAP))
      await until(() => cli.messages().some(({ type }) => type === CEPH_MSG_MON_MAP), 'a monmap')
      const ready = expectDefined(cli.of('ConnectionReady')[0], 'ready')
      assert.equal(ready.peer.num, 0n)
      assert.equal(ready.peer.lossy, true)
      assert.equal(ready.peer.features, 0x3f01cfbdfffdffffn)
    })

    it(`a monitor of ours opens a lossless session and resumes it in ${mode} mode`, async () => {
      const own = keep(await listeningPeer({ type: 'mon', num: 1n, mode, authClientFor: () => other(mode) }))
      const connection = own.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.addrs })
      own.messenger.send(connection, bare(CEPH_MSG_PING))
      await until(() => own.messages(connection).length === 1, 'a reply')
      assert.equal(own.of('ConnectionReady')[0]?.peer.lossy, false)
      for (let round = 2; round < 6; round++) {
        // A monitor whose message is not acknowledged connects too, and this test cannot check its authorizer.
        await delay(2 * ACK_DELAY_MS)
        own.messenger.breakSocket(connection)
        own.messenger.send(connection, bare(CEPH_MSG_PING))
        await until(() => own.messages(connection).length === round, 'a reply after a reconnect')
      }
      assert.deepEqual(
        own.messages(connection).map(({ seq }) => seq),
        [1n, 2n, 3n, 4n, 5n],
      )
      assert.equal(own.of('RemoteReset').length, 0)
      assert.equal(own.of('ConnectionClosed').length, 0)
    })
  }

  it('a client of ours with a wrong key is told why it is refused', async () => {
    const key = { ...expectDefined(keys.get('client.admin'), 'a key'), secret: randomBytes(16) }
    const client = entityClient(
      {
        entityName: { type: ENTITY_TYPE.client, id: 'admin' },
        key,
        globalId: 0n,
        oldTicket: undefined,
        wantedServices: 0x20,
      },
      [CON_MODE.crc],
      randomBytes(32),
    )
    const cli = keep(testPeer({ type: 'client', authClientFor: () => client }))
    cli.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.addrs })
    await until(() => cli.of('ConnectionClosed').length === 1, 'the end')
    assert.match(cli.of('ConnectionClosed')[0]?.reason ?? '', /authentication refused: result -13/)
  })

  it('the stock CLI sends AUTH_REQUEST to a monitor of ours', async () => {
    const own = keep(await listeningPeer({ type: 'mon', num: 0n, silent: true }))
    const port = portOf(expectDefined(own.messenger.addrs[0], 'an address'))
    const args = ['-c', mon.conf, '-m', `v2:127.0.0.1:${port}`, 'mon', 'stat']
    const cli = execFile('ceph', args)
    await until(() => own.of('AuthRequestReceived').length > 0, 'AUTH_REQUEST', 20_000)
    cli.kill('SIGKILL')
    const request = expectDefined(own.of('AuthRequestReceived')[0], 'a request')
    assert.equal(request.peerType, ENTITY_TYPE.client)
    assert.equal(request.method, 2)
    assert.deepEqual(request.modes, [CON_MODE.secure, CON_MODE.crc])
    await until(() => own.of('AuthAttemptClosed').length > 0, 'the end of the attempt')
  })

  it('a legacy client is dropped, and the log reports why', async () => {
    const own = keep(await listeningPeer({ type: 'mon', num: 0n, silent: true }))
    const port = portOf(expectDefined(own.messenger.addrs[0], 'an address'))
    const cli = execFile('ceph', ['-c', mon.conf, '-m', `v1:127.0.0.1:${port}`, 'mon', 'stat'])
    await until(() => own.log.some((line) => line.includes('legacy protocol')), 'the log line', 20_000)
    cli.kill('SIGKILL')
    assert.equal(own.of('AuthRequestReceived').length, 0)
  })
})

describe('a real monitor that connects to the messenger', () => {
  let mon: RealMon | undefined

  before(function () {
    if (!haveCeph()) this.skip()
  })
  after(() => mon?.stop())

  // Without keys: this test is not about authentication.
  const admit: AuthReply = {
    _tag: 'AuthDone',
    globalId: 0n,
    mode: CON_MODE.crc,
    payload: Buffer.alloc(0),
    sessionKey: undefined,
    connectionSecret: Buffer.alloc(0),
    identity: {
      entityName: { type: ENTITY_TYPE.mon, id: '' },
      globalId: 0n,
      globalIdStatus: 'NONE',
      caps: ALLOW_ALL,
    },
  }

  it('opens one lossless session, and resumes it after its socket breaks', async () => {
    // The messenger listens at the address of mon.b, which is not started.
    const other = PORT + 3
    const own = await listeningPeer({
      type: 'mon',
      num: 1n,
      silent: true,
      addrs: [entityAddr('msgr2', '127.0.0.1', other)],
      authClientFor: () => authorizerNoneClient({ type: ENTITY_TYPE.mon, id: '' }, 0n, [CON_MODE.crc]),
      onEvent: (event, messenger) => {
        if (event._tag === 'AuthRequestReceived') messenger.authReply(event.attempt, admit)
      },
    })
    const methods = ['cluster', 'service', 'client'].map((kind) => `auth ${kind} required = none`)
    mon = startRealMon(makeQuorum(PORT + 2, ['real', 'real'], methods))
    await until(() => own.messages().length > 0, 'a probe', 20_000)
    const { connection, peer } = expectDefined(own.of('ConnectionReady')[0], 'ready')
    assert.deepEqual([peer.type, peer.num, peer.lossy, peer.incoming], [ENTITY_TYPE.mon, 0n, false, true])
    assert.equal(own.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.addrs }), connection)

    for (let round = 1; round <= 3; round++) {
      const before = own.messages(connection).length
      own.messenger.breakSocket(connection)
      // The real monitor probes every two seconds.
      await until(() => own.messages(connection).length > before, 'a probe after a break', 20_000)
    }
    assert.deepEqual(
      own.messages(connection).map(({ seq }) => seq),
      own.messages(connection).map((_, i) => BigInt(i + 1)),
    )
    assert.equal(own.of('RemoteReset').length, 0)
    assert.equal(own.of('ConnectionClosed').length, 0)
    await own.messenger.shutdown()()
  })
})
