/**
 * Tests the mode of connections between our monitors and Debian's: it must be the configured one, or there is no
 * connection.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '#io/admin/client.ts'
import {
  type Implementation,
  makeQuorum,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const DEBUG = ['[mon]', 'debug ms = 10', 'debug auth = 5']
/**
 * With these settings, a dead leader is noticed soon. Ceph would otherwise wait up to 15 s between attempts to connect.
 */
const PROMPT = ['ms max backoff = 1', 'mon lease = 2', 'mon election timeout = 2']
/** Long enough for monitors without a quorum to probe each other several times. */
const PATIENCE_MS = 6000

const sleep = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms))

const skipWithoutCeph = function (this: Mocha.Context): void {
  if (haveCeph()) return
  console.log('      skipped: ceph-mon is not installed')
  this.skip()
}

/** Each connection to a peer monitor that was established, from our monitor's log: `real incoming=true mode=crc`. */
const connectionsOf = (cluster: QuorumCluster, name: string): readonly string[] =>
  cluster
    .log(name)
    .split('\n')
    .flatMap((line) => {
      const [, peer, how] =
        /connection established .*peer=v2:(\S+)\/\d+ .*(incoming=\w+ mode=\w+)/.exec(line) ?? []
      const mon = cluster.names.find((other) => cluster.addressOf(other) === peer)
      if (mon === undefined) return []
      return [`${cluster.program(mon)[0] === 'ceph-mon' ? 'real' : 'ours'} ${String(how)}`]
    })

for (const [i, mode] of ['crc', 'secure'].entries())
  describe(`monitors with ms_mon_cluster_mode ${mode}`, () => {
    let cluster: QuorumCluster
    const running: QuorumCluster[] = []
    before(skipWithoutCeph)
    before(async () => {
      cluster = startQuorum(
        PORT + 3 * i,
        ['ours', 'real', 'ours'],
        [`ms mon cluster mode = ${mode}`, ...PROMPT, ...DEBUG],
      )
      running.push(cluster)
      await waitForQuorum(cluster)
    })
    after(() => {
      for (const one of running) one.stop()
    })

    it('form a quorum, and use this mode for every connection, whichever side opened it', async () => {
      cluster.ok(['config-key', 'set', 'mode', mode])
      // So that connections are opened in the other direction too.
      cluster.kill('a')
      await waitForQuorum(cluster, ['b', 'c'])
      cluster.ok(['config-key', 'set', 'mode', `${mode} without a`])
      cluster.start('a')
      await waitForQuorum(cluster)
      for (const name of cluster.names)
        assert.equal((await cluster.okAt(name, ['config-key', 'get', 'mode'])).trim(), `${mode} without a`)
      const ways = new Set<string | undefined>()
      for (const name of ['a', 'c'])
        for (const connection of connectionsOf(cluster, name)) {
          assert.match(connection, new RegExp(` mode=${mode}$`))
          ways.add(/(ours|real) incoming=\w+/.exec(connection)?.[0])
        }
      assert.deepEqual(
        [...ways].sort(),
        ['ours', 'real'].flatMap((peer) => [`${peer} incoming=false`, `${peer} incoming=true`]),
      )
    })
  })

const STUBBORN: readonly (readonly [title: string, as: readonly [Implementation, Implementation]])[] = [
  ['ours insists on secure, ours allows only crc', ['ours', 'ours']],
  ['ours insists on secure, Ceph allows only crc', ['ours', 'real']],
  ['Ceph insists on secure, ours allows only crc', ['real', 'ours']],
  ['both are Ceph', ['real', 'real']],
]

describe('a monitor that requires secure mode and one that allows only crc mode', () => {
  const clusters: QuorumCluster[] = []
  before(skipWithoutCeph)
  before(async () => {
    for (const [i, [, as]] of STUBBORN.entries()) {
      const modes = ['[mon.a]', 'ms mon cluster mode = secure', '[mon.b]', 'ms mon cluster mode = crc']
      const cluster = makeQuorum(PORT + 10 + 2 * i, as, [...PROMPT, ...DEBUG, ...modes])
      clusters.push(cluster)
      for (const name of cluster.names) cluster.start(name)
    }
    await sleep(PATIENCE_MS)
  })
  after(() => {
    for (const cluster of clusters) cluster.stop()
  })

  const quorumAt = async (cluster: QuorumCluster, name: string): Promise<readonly number[]> => {
    const reply = await queryAdminSocket(cluster.adminSocket(name), {
      prefix: 'mon_status',
      format: 'json',
    })()
    assert.ok(E.isRight(reply))
    const { state, quorum } = JSON.parse(reply.right.toString()) as {
      state: string
      quorum: readonly number[]
    }
    assert.equal(state === 'probing', quorum.length === 0)
    return quorum
  }

  for (const [i, [title, as]] of STUBBORN.entries())
    it(`form a quorum only after both are set to secure mode: ${title}`, async () => {
      const cluster = clusters[i]
      assert.ok(cluster !== undefined)
      for (const [j, name] of cluster.names.entries()) {
        assert.deepEqual(await quorumAt(cluster, name), [])
        if (as[j] !== 'ours') continue
        assert.deepEqual(connectionsOf(cluster, name), [])
        const [offer, allowed] = name === 'a' ? ['crc', 'secure'] : ['secure', 'crc']
        assert.match(
          cluster.log(name),
          new RegExp(`refused with -95: connection mode ${offer} is not allowed, only ${allowed}`),
        )
      }
      cluster.kill('b')
      const [program, args] = cluster.program('b')
      execFileSync(program, [...args, '--ms_mon_cluster_mode', 'secure'], { stdio: 'ignore' })
      await waitForQuorum(cluster)
    })
})
