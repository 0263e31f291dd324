/**
 * Tests a quorum of three of our monitors with hostile peers: before they have authenticated, and afterwards, with the
 * keys of clients that have few rights. Whatever they send, every monitor must keep running, stay in the same quorum,
 * stay within the memory limit below, serve other clients, and log why it dropped each peer.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE, type AuthClient } from '#ceph/auth/contract.ts'
import { parseCryptoKey, type CryptoKey } from '#ceph/auth/crypto-key.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { UNSENT_BYTES_MAX, FRONT_BYTES_MAX, HANDSHAKES_MAX, READY_TIMEOUT_MS } from '#io/net/limit.ts'
import { TAG } from '#io/net/msgr2/frame.ts'
import { fixtures } from '#test/standalone/ceph/message/fixture.ts'
import { HOSTILE_TEXTS, hostileCommand, MON_SIGNATURES } from '#test/standalone/fuzz/hostile-json.ts'
import { mutate } from '#test/standalone/fuzz/runs.ts'
import { until } from '#test/standalone/io/net/loopback.ts'
import { recorded } from '#test/standalone/io/net/msgr1/recorded.ts'
import {
  closedByPeer,
  frameBytesOf,
  messageBytesOf,
  openRawSession,
  wireBytesOf,
} from '#test/standalone/io/net/raw-session.ts'
import { Random } from '#tools/harness/random.ts'
import {
  LEGACY_PORT_OFFSET,
  startQuorum,
  waitForQuorum,
  type QuorumCluster,
} from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { BANNER, BEFORE_LOGIN, crcOf, hello, preamble } from './hostile-frames.ts'

const PORT = firstPort(import.meta.filename)
/** How much a monitor may grow after its start: BUFFERED_BYTES_MAX, one message being decoded, and uncollected garbage. */
const GROWTH_MIB_MAX = 700
const CAPTURE = join(import.meta.dirname, '../../../fixture/msgr2/cli-bootstrap-crc')
const SECRET = 'a secret that no log may show'
const MODES = [CON_MODE.crc]

describe('a quorum of ours with hostile peers', () => {
  let cluster: QuorumCluster
  let epoch: number
  let startedMiB: readonly number[]
  let keys: ReadonlyMap<string, CryptoKey>
  let served = 0
  let turnedAway = 0
  let slowestMs = 0
  let stopServing = false
  let serving: Promise<void> = Promise.resolve()
  const ports = [PORT, PORT + 1, PORT + 2]

  const pidOf = (name: string): number =>
    Number(readFileSync(join(cluster.directory, `mon.${name}.pid`), 'utf8'))
  const residentMiB = (): readonly number[] =>
    cluster.names.map((name) => {
      const line = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pidOf(name)}/status`, 'utf8'))
      return Number(expectDefined(line?.[1], `VmRSS of mon.${name}`)) / 1024
    })
  const clientOf = (id: string): AuthClient =>
    entityClient(
      {
        entityName: { type: ENTITY_TYPE.client, id },
        key: expectDefined(keys.get(id), `key of client.${id}`),
        globalId: 0n,
        oldTicket: undefined,
        wantedServices: ENTITY_TYPE.auth,
      },
      MODES,
      randomBytes(32),
    )
  const fsid = (): string => (JSON.parse(cluster.ok(['fsid', '-f', 'json'])) as { fsid: string }).fsid
  const command = (text: string, id: string): RawMessage =>
    encodeMessage(
      { _tag: 'MMonCommand', version: 0n, fsid: id, cmd: [text], data: Buffer.alloc(0) },
      { tid: 1n },
    )

  const rawPeer = (port: number, bytes: Buffer): Socket => {
    const socket = connect(port, '127.0.0.1')
    socket.on('error', () => undefined)
    socket.write(bytes)
    return socket
  }

  /** The line may be written a moment after the socket is closed. */
  const assertLogged = async (name: string, reason: RegExp): Promise<void> => {
    for (let left = 400; !reason.test(cluster.log(name)); left--) {
      if (left === 0) throw new Error(`mon.${name} does not log ${String(reason)}`)
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
  }

  /** Acts as another client during all tests. */
  const serve = async (): Promise<void> => {
    for (let i = 0; !stopServing; i++) {
      const began = performance.now()
      try {
        await getMonmap(expectDefined(ports[i % 3], 'a port'))
        served++
        slowestMs = Math.max(slowestMs, performance.now() - began)
      } catch {
        // Like a real client, it tries another monitor next.
        turnedAway++
      }
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
  }
  const getMonmap = async (port: number): Promise<void> => {
    const socket = await openRawSession(port, clientOf('reader'), 30_000)
    const reply = new Promise<void>((resolve, reject) =>
      socket.once('data', () => resolve()).once('close', () => reject(new Error('no reply'))),
    )
    socket.resume()
    const get = encodeMessage({ _tag: 'MMonGetMap' }, { tid: 1n })
    socket.write(messageBytesOf({ ...get, seq: 1n }))
    try {
      await reply
    } finally {
      socket.destroy()
    }
  }

  before(async function () {
    if (!haveCeph()) {
      console.log('      skipped: ceph-mon is not installed')
      this.skip()
    }
    // On a busy machine, a monitor may be silent for a second.
    const debug = [
      'monclave silence = 10',
      '[mon]',
      ...['mon', 'ms', 'paxos', 'auth'].map((name) => `debug ${name} = 20/20`),
    ]
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], debug, 'both')
    await waitForQuorum(cluster)
    const create = (id: string, cap: string): CryptoKey => {
      const key = cluster.ok(['auth', 'get-or-create-key', `client.${id}`, 'mon', cap]).trim()
      return expectDefined(parseCryptoKey(key), `key of client.${id}`)
    }
    keys = new Map([
      ['reader', create('reader', 'allow r')],
      ['nobody', create('nobody', 'allow command "nothing"')],
    ])
    cluster.ok(['config-key', 'set', 'secret', SECRET])
    epoch = (JSON.parse(cluster.ok(['quorum_status'])) as { election_epoch: number }).election_epoch
    startedMiB = residentMiB()
    serving = serve()
  })
  after(() => {
    stopServing = true
    cluster.stop()
  })

  for (const [what, bytes, reason] of BEFORE_LOGIN)
    it(`drops a peer that sends ${what} before login, and logs why`, async () => {
      await Promise.all(ports.map((port) => closedByPeer(rawPeer(port, bytes), READY_TIMEOUT_MS + 10_000)))
      for (const name of cluster.names) await assertLogged(name, reason)
    })

  it('drops peers that replay a recorded connection, intact or damaged, or send random bytes', async () => {
    const random = new Random(5)
    const capture = readFileSync(join(CAPTURE, 'c2s.bin'))
    const legacy = recorded('osd-boot', 'c2s')
    const streams = ports.flatMap((port) => [
      [port, capture] as const,
      [port + LEGACY_PORT_OFFSET, legacy] as const,
    ])
    for (let round = 0; round < 40; round++) {
      const sockets = streams.map(([port, stream]) =>
        rawPeer(port, round === 0 ? stream : random.chance(0.2) ? randomBytes(2000) : mutate(random, stream)),
      )
      for (const socket of sockets) socket.end()
      await Promise.all(sockets.map((socket) => closedByPeer(socket, READY_TIMEOUT_MS + 10_000)))
    }
  })

  it('drops the oldest of too many half-open connections, and handshakes that take too long', async () => {
    const port = expectDefined(ports[0], 'a port')
    const silent = Array.from({ length: HANDSHAKES_MAX + 200 }, () => rawPeer(port, BANNER.subarray(0, 9)))
    const slow = rawPeer(port, BANNER.subarray(0, 1))
    let sent = 1
    const drip = setInterval(() => slow.write(BANNER.subarray(sent, ++sent)), 1000)
    await Promise.all([...silent, slow].map((socket) => closedByPeer(socket, READY_TIMEOUT_MS + 20_000)))
    clearInterval(drip)
    await assertLogged('a', /too many handshakes: dropping the one that has been idle longest/)
    await assertLogged('a', /handshake timed out/)
  })

  it('survives messages of every type, intact and damaged, from clients with few rights', async () => {
    const random = new Random(9)
    const kinds = fixtures()
    for (const id of ['reader', 'nobody']) {
      let socket = await openRawSession(expectDefined(ports[1], 'a port'), clientOf(id))
      let seq = 1n
      for (let i = 0; i < 1500; i++) {
        const { raw } = expectDefined(kinds[i % kinds.length], 'a message')
        const message = i < kinds.length ? raw : { ...raw, front: mutate(random, raw.front) }
        socket.resume()
        socket.write(messageBytesOf({ ...message, seq: seq++ }))
        if (i % 5 === 4) await new Promise((resolve) => setImmediate(resolve))
        if (socket.destroyed || socket.readableEnded || !socket.writable) {
          socket = await openRawSession(expectDefined(ports[i % 3], 'a port'), clientOf(id))
          seq = 1n
        }
      }
      socket.destroy()
    }
    await assertLogged('b', /cannot be decoded/)
  })

  it('reads all hostile commands of a client with read access without ending its session', async () => {
    const random = new Random(3)
    const id = fsid()
    const texts = [
      ...HOSTILE_TEXTS.filter((text) => text.length <= FRONT_BYTES_MAX),
      ...Array.from({ length: 300 }, () => hostileCommand(random, MON_SIGNATURES)),
    ]
    for (const port of ports.slice(0, 2)) {
      const socket = await openRawSession(port, clientOf('reader'))
      socket.resume()
      const done = new Promise<void>((resolve) => socket.on('close', () => resolve()))
      let seq = 1n
      for (const text of texts)
        if (!socket.write(messageBytesOf({ ...command(text, id), seq: seq++ })))
          await Promise.race([new Promise((resolve) => socket.once('drain', resolve)), done])
      // The last frame ends the session, so the monitor has then read everything before it.
      socket.write(frameBytesOf({ _tag: 'WAIT' }))
      await done
    }
    await assertLogged('a', /unexpected WAIT on an open connection/)
  })

  it('drops clients whose frames are too large, unexpected, corrupt or malformed', async () => {
    const bad: readonly (readonly [Buffer, RegExp])[] = [
      [preamble(TAG.MESSAGE, [41, 0x7fffffff, 0, 1]), /frame of 2147483689 bytes exceeds/],
      [hello, /unexpected HELLO on an open connection/],
      [crcOf(messageBytesOf({ ...command('{}', ''), seq: 1n }), 90), /crc of segment 1/],
      [
        wireBytesOf({ tag: TAG.MESSAGE, segments: [Buffer.alloc(3), Buffer.alloc(5)] }),
        /payload of frame tag 17/,
      ],
    ]
    for (const [bytes, reason] of bad) {
      const socket = await openRawSession(expectDefined(ports[2], 'a port'), clientOf('nobody'))
      socket.write(bytes)
      await closedByPeer(socket)
      await assertLogged('c', reason)
    }
  })

  it('pauses a client that does not read its replies, and drops clients that leave large frames unfinished', async () => {
    const id = fsid()
    const port = expectDefined(ports[2], 'a port')
    const deaf = await openRawSession(port, clientOf('reader'))
    // The reply repeats the command twice.
    const echoed = 'x'.repeat(1_000_000)
    const count = (1.4 * UNSENT_BYTES_MAX) / (2 * echoed.length)
    for (let i = 1; i <= count; i++) deaf.write(messageBytesOf({ ...command(echoed, id), seq: BigInt(i) }))
    for (let i = 0; i < 20; i++) await getMonmap(port)
    assert.ok(deaf.writableLength > 0, 'requests stay with the client')
    let received = 0
    deaf.on('data', (chunk: Buffer) => (received += chunk.length)).resume()
    await until(() => received > UNSENT_BYTES_MAX, 'the replies', 120_000)
    deaf.destroy()

    const part = Buffer.alloc(40 * 1024 * 1024)
    const unfinished = await Promise.all(
      Array.from({ length: 12 }, () => openRawSession(port, clientOf('nobody'), 30_000)),
    )
    for (const socket of unfinished) {
      socket.write(preamble(TAG.MESSAGE, [41, 0, 0, 50 * 1024 * 1024]))
      socket.write(part)
    }
    await Promise.race(unfinished.map((socket) => closedByPeer(socket, 60_000)))
    await assertLogged('c', /all sockets together buffer more than/)
    for (const socket of unfinished) socket.destroy()
  })

  it('has had no new election, is within its memory limit, and has logged no secret', async () => {
    const grownMiB = residentMiB().map((mib, i) => mib - expectDefined(startedMiB[i], 'a size'))
    stopServing = true
    await serving
    const status = JSON.parse(cluster.ok(['quorum_status'])) as {
      election_epoch: number
      quorum_names: string[]
    }
    console.log(
      `      grown by ${grownMiB.map((mib) => mib.toFixed(0)).join(', ')} MiB; ` +
        `${served} others served, the slowest in ${slowestMs.toFixed(0)} ms, ${turnedAway} turned away`,
    )
    assert.deepEqual(status.quorum_names, ['a', 'b', 'c'])
    assert.equal(status.election_epoch, epoch)
    assert.ok(served > 20 && turnedAway < served / 5)
    for (const mib of grownMiB) assert.ok(mib < GROWTH_MIB_MAX, `grown by ${mib} MiB`)
    const keyring = readFileSync(join(cluster.directory, 'keyring'), 'utf8')
    const secrets = [...keyring.matchAll(/key = (\S+)/g)].map(([, key = '']) => key)
    secrets.push(
      SECRET,
      ...['reader', 'nobody'].map((id) => cluster.ok(['auth', 'get-key', `client.${id}`]).trim()),
    )
    for (const name of cluster.names) {
      const log = cluster.log(name)
      assert.doesNotMatch(log, /internal error|AssertionError/)
      // eslint-disable-next-line no-control-regex -- the log must not have control characters
      assert.doesNotMatch(log, /[\u0000-\u0009\u000b-\u001f]/)
      for (const secret of secrets) {
        const raw = Buffer.from(secret, 'base64').subarray(12)
        for (const text of [secret, raw.toString('hex')]) assert.ok(!log.includes(text), `${text} in the log`)
      }
    }
  })
})
