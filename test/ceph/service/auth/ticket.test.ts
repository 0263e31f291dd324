/**
 * Tests tickets that are too old, tickets with which a client reconnects, and replayed handshakes, on one of our monitors
 * and one of Debian's at the same time, each with its own real client. Both must give the same replies.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { monAuthorizerClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { encodeBanner, OUR_BANNER } from '#io/net/msgr2/banner.ts'
import { until } from '#test/standalone/io/net/loopback.ts'
import { frameBytesOf, loopbackAddr } from '#test/standalone/io/net/raw-session.ts'
import { type Implementation, type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { Dialogue, partsOf, type Recorder, replay, startRecorder } from '#tools/harness/real/replay.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { SessionClient } from './session-client.ts'

const PORT = firstPort(import.meta.filename)
const TTL_S = 5
/** After this many lifetimes of a ticket, its key is no longer among the three that are kept. */
const LIVES = 4
const PROMPT_MS = 3000
const REFUSED_MS_MAX = 20_000
const IMPLEMENTATIONS: readonly Implementation[] = ['ours', 'real']

const run = promisify(execFile)
const sleep = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms))

/** One monitor of each kind, to which the same requests are sent at the same time. */
class Pair {
  private readonly members: readonly { readonly cluster: QuorumCluster; readonly clients: SessionClient[] }[]

  constructor(port: number, settings: (port: number) => readonly string[]) {
    this.members = IMPLEMENTATIONS.map((as, i) => {
      const first = port + 2 * i
      return { cluster: startQuorum(first, [as], settings(first)), clients: [] }
    })
  }

  async both<A>(
    ask: (cluster: QuorumCluster, clients: readonly SessionClient[]) => Promise<A> | A,
  ): Promise<[A, A]> {
    const replies = await Promise.all(this.members.map(async ({ cluster, clients }) => ask(cluster, clients)))
    return [replies[0] as A, replies[1] as A]
  }

  /** Starts a client at each monitor, which stays connected. */
  async connect(name: string, settings: readonly string[] = []): Promise<readonly SessionClient[]> {
    const clients = this.members.map(({ cluster, clients }) => {
      const client = new SessionClient(cluster.directory, cluster.conf, name, settings)
      clients.push(client)
      return client
    })
    for (const { code } of await Promise.all(clients.map((client) => client.connected())))
      assert.equal(code, 0)
    return clients
  }

  stop(): void {
    for (const { cluster, clients } of this.members) {
      for (const client of clients) client.signal('SIGKILL')
      cluster.stop()
    }
  }
}

/** The lines of a client's log about its authentication, without memory addresses. */
const receptionOf = (log: string): readonly string[] =>
  log
    .split('\n')
    .flatMap(
      (line) =>
        /(handle_auth_bad_method|_finish_hunting|_finish_auth|no mon sessions).*/.exec(line)?.[0] ?? [],
    )

const fresh = async (cluster: QuorumCluster): Promise<string> =>
  (await run('ceph', ['-c', cluster.conf, '--connect-timeout', '20', 'osd', 'crush', 'rule', 'ls'])).stdout

describe('tickets, compared with the real monitor', () => {
  before(function () {
    if (!haveCeph()) {
      console.log('      skipped: ceph-mon is not installed')
      this.skip()
    }
  })

  describe('of a client that is suspended until their keys have expired', () => {
    let pair: Pair
    before(() => {
      pair = new Pair(PORT, () => [
        `auth mon ticket ttl = ${TTL_S}`,
        `auth service ticket ttl = ${TTL_S}`,
        'mon tick interval = 1',
        'mon client ping interval = 1',
        'mon client ping timeout = 3',
      ])
    })
    after(() => pair.stop())

    it('are refused with the same message, while a new client is served', async () => {
      const clients = await pair.connect('sleeper')
      for (const client of clients) client.signal('SIGSTOP')
      await sleep(LIVES * TTL_S * 1000)
      const asleep = clients.map((client) => client.log().length)
      const replied: string[] = []
      const reception = (client: SessionClient, i: number): readonly string[] =>
        receptionOf(client.log().slice(asleep[i]))
      // A command sent before the client has checked its connection may still get its reply over the old one.
      for (const client of clients) client.signal('SIGCONT')
      const isRefused = (): boolean =>
        clients.map(reception).every((lines) => lines.some((line) => line.startsWith('_finish_auth')))
      await until(isRefused, 'a reply to the ticket', REFUSED_MS_MAX)
      for (const client of clients)
        client.command({ prefix: 'mon stat' }).then(
          ({ out }) => replied.push(out),
          () => undefined,
        )
      await sleep(PROMPT_MS)
      const [ours, real] = clients.map(reception)
      assert.deepEqual(ours, real)
      assert.match(String(ours?.[0]), /handle_auth_bad_method method=2 result \(13\) Permission denied/)
      assert.deepEqual(replied, [], 'nobody answers a client that has given up')
      const [served, servedByReal] = await pair.both(fresh)
      assert.equal(served, servedByReal)
      const [log] = await pair.both((cluster) => cluster.log('a'))
      assert.match(
        log,
        / 0 mon\.a@0\(leader\) client\.admin at \S+ refused with -13: attempt to reclaim global_id \d+ with a ticket sealed with key \d+ of service auth, which was rotated out/,
      )
    })
  })

  describe('on a network with an eavesdropper', () => {
    let pair: Pair
    let recorders: readonly Recorder[] = []
    /** The ports on which the monitors themselves listen. */
    const ports = [PORT + 5, PORT + 7]

    before(async () => {
      pair = new Pair(PORT + 4, (port) => [
        'auth mon ticket ttl = 60',
        'auth service ticket ttl = 60',
        'mon tick interval = 1',
        'mon client ping interval = 1',
        'mon client ping timeout = 3',
        '[mon]',
        `public bind addr = v2:127.0.0.1:${port + 1}`,
      ])
      recorders = await Promise.all(ports.map((port) => startRecorder(port - 1, port)))
    })
    after(() => {
      for (const recorder of recorders) recorder.close()
      pair.stop()
    })

    /** What was sent on the connection that was opened last, for each monitor. */
    const lastSent = (): readonly Buffer[] =>
      recorders.map(({ sent }) => expectDefined(sent().at(-1), 'a connection'))

    it('let a client reconnect after its connection was cut, and after its monitor was restarted', async () => {
      const clients = await pair.connect('returner')
      const ids = await Promise.all(
        clients.map(async (client) => (await client.command({ prefix: 'mon stat' })).id),
      )
      const isServed = async (): Promise<void> => {
        const replies = await Promise.all(clients.map((client) => client.command({ prefix: 'mon stat' })))
        assert.deepEqual(
          replies.map(({ code, id }) => [code, id]),
          ids.map((id) => [0, id]),
        )
      }
      for (const client of clients) client.signal('SIGSTOP')
      for (const recorder of recorders) recorder.cut()
      await sleep(2000)
      for (const client of clients) client.signal('SIGCONT')
      await isServed()
      await pair.both((cluster) => {
        cluster.kill('a')
        cluster.start('a')
      })
      await isServed()
      for (const client of clients) {
        const comings = client.log().match(/_init_auth already have auth/g)?.length ?? 0
        assert.ok(comings >= 2, `it came back ${comings} times`)
        assert.doesNotMatch(client.log(), /handle_auth_bad_method/)
      }
    })

    it('cannot be used by replaying the handshake of a reconnecting client, or all that it sent', async () => {
      const heard = lastSent().map(partsOf)
      for (const upTo of [2, 3]) {
        const [ours, real] = await Promise.all(
          heard.map((parts, i) => replay(expectDefined(ports[i], 'a port'), parts.slice(0, upTo))),
        )
        assert.deepEqual(ours, real)
        assert.deepEqual(ours?.slice(0, 2), ['AUTH_REPLY_MORE', 'AUTH_BAD_METHOD -13, allowed 2 in 2,1'])
      }
    })

    for (const mode of ['secure', 'crc'])
      it(`cannot be obtained by replaying the first login of a client in ${mode} mode`, async () => {
        await pair.both((cluster) =>
          run('ceph', [
            '-c',
            cluster.conf,
            '--ms_mon_client_mode',
            mode,
            '--connect-timeout',
            '20',
            'mon',
            'stat',
          ]),
        )
        const heard = lastSent().map(partsOf)
        assert.ok(heard.every(([, , rest]) => expectDefined(rest, 'what followed').length > 100))
        for (const upTo of [2, 3]) {
          const [ours, real] = await Promise.all(
            heard.map((parts, i) => replay(expectDefined(ports[i], 'a port'), parts.slice(0, upTo))),
          )
          assert.deepEqual(ours, real)
          assert.match(String(ours?.[1]), /^AUTH_BAD_METHOD -13/)
        }
      })

    it('cannot be used by replaying the handshake of a peer monitor', async () => {
      const outcomes = await pair.both(async (cluster) => {
        const port = Number(cluster.addressOf('a').split(':')[1]) + 1
        const parts = await comeAsMonitor(cluster, port)
        const [request, more, unchallenged] = parts
        return [await replay(port, [request, more]), await replay(port, [request, unchallenged])]
      })
      assert.deepEqual(outcomes[0], outcomes[1])
      assert.deepEqual(outcomes[0][0]?.slice(0, 2), [
        'AUTH_REPLY_MORE',
        'AUTH_BAD_METHOD -13, allowed 2 in 2,1',
      ])
    })
  })
})

/**
 * Connects as a monitor, with the key that all monitors share. Returns the two parts that were sent, and an alternative
 * to the second: the first authorizer again, which does not respond to the challenge.
 */
const comeAsMonitor = async (
  cluster: QuorumCluster,
  port: number,
): Promise<readonly [request: Buffer, more: Buffer, unchallenged: Buffer]> => {
  const keyring = parseKeyring(readFileSync(join(cluster.directory, 'keyring')))
  assert.ok(E.isRight(keyring))
  const { key } = expectDefined(entryOf(keyring.right, MON_ENTITY), 'the key of mon.')
  const event = { now: Date.now(), entropy: randomBytes(32) }
  const client = monAuthorizerClient(key, [CON_MODE.crc], 3600, event)
  const request = Buffer.concat([
    encodeBanner(OUR_BANNER),
    frameBytesOf({ _tag: 'HELLO', entityType: ENTITY_TYPE.mon, peerAddr: loopbackAddr(port) }),
    frameBytesOf({ _tag: 'AUTH_REQUEST', ...client.request }),
  ])
  const dialogue = new Dialogue(port)
  dialogue.send(request)
  const challenge = await dialogue.next()
  assert.ok(typeof challenge !== 'string' && challenge._tag === 'AUTH_REPLY_MORE')
  const reply = client.more(challenge.payload)
  assert.ok(E.isRight(reply))
  const more = frameBytesOf({ _tag: 'AUTH_REQUEST_MORE', payload: reply.right.payload })
  dialogue.send(more)
  const done = await dialogue.next()
  assert.ok(typeof done !== 'string' && done._tag === 'AUTH_DONE')
  dialogue.close()
  return [request, more, frameBytesOf({ _tag: 'AUTH_REQUEST_MORE', payload: client.request.payload })]
}
