/** Lost and damaged stores of real processes, and what an operator or a deployment tool does about them. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '#io/admin/client.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import {
  type Implementation,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'

const SETTINGS = ['mon lease = 2', 'mon election timeout = 2', '[client]', 'admin socket =']
const WAIT_MS = 60_000

const untilMatch = async (read: () => Promise<string>, pattern: RegExp): Promise<void> => {
  const endMs = performance.now() + WAIT_MS
  for (;;) {
    const text = await read()
    if (pattern.test(text) || performance.now() > endMs) return void assert.match(text, pattern)
    await sleep(100)
  }
}

describe('a cluster with faulty stores', () => {
  let cluster: QuorumCluster
  const at = (name: string): string => join(cluster.directory, name)

  before(function () {
    if (!haveCeph()) this.skip()
  })
  afterEach(() => cluster.stop())

  const found = async (...programs: readonly Implementation[]): Promise<void> => {
    cluster = startQuorum(firstPort(import.meta.filename), programs, SETTINGS)
    await waitForQuorum(cluster)
    write('old')
    cluster.ok(['mon', 'getmap', '-o', at('current')])
  }
  const write = (value: string): void => void cluster.ok(['config-key', 'set', 'k', value])
  const read = async (name: string): Promise<string> =>
    (await cluster.okAt(name, ['config-key', 'get', 'k'])).trim()
  const run = (name: string, ...args: readonly string[]): void => {
    const [program, base] = cluster.program(name)
    execFileSync(program, [...base, ...args], { stdio: 'pipe' })
  }
  const recreate = (name: string, ...args: readonly string[]): void => {
    fs.rmSync(cluster.dataDirectory(name), { recursive: true, force: true })
    run(name, '--mkfs', '--keyring', at('keyring'), ...args)
  }
  const logOf = (name: string): string => {
    const store = join(cluster.dataDirectory(name), 'store.db')
    return join(store, fs.readdirSync(store).findLast((file) => file.endsWith('.log')) ?? '')
  }
  const untilStatus = (name: string, pattern: RegExp): Promise<void> =>
    untilMatch(async () => {
      const reply = await queryAdminSocket(cluster.adminSocket(name), {
        prefix: 'mon_status',
        format: 'json',
      })()
      return E.isRight(reply) ? reply.right.toString() : ''
    }, pattern)
  const recover = (name: string, ...args: readonly string[]) =>
    spawnSync('bin/monclave', ['recover', '-c', cluster.conf, '-i', name, '--yes', ...args], {
      encoding: 'utf8',
    })

  /** Leaves all monitors down, and only mon.a and mon.b with the last write. */
  const writeWithoutC = async (): Promise<void> => {
    cluster.kill('c')
    await waitForQuorum(cluster, ['a', 'b'])
    write('acknowledged')
    cluster.kill(['a', 'b'])
  }

  for (const program of ['ours', 'real'] as const)
    it(`waits for the monitor that has the write which a flipped bit has destroyed, beside ${program} monitors`, async () => {
      await found(program, 'ours', program)
      await writeWithoutC()
      fs.writeFileSync(
        logOf('b'),
        fs.readFileSync(logOf('b'), 'latin1').replace('acknowledged', 'Acknowledged'),
        'latin1',
      )
      for (const name of ['b', 'c']) cluster.start(name)
      await untilStatus('b', /"awaited":\["a"\],"abstaining":\["b"\].*log was damaged.*monclave recover/)
      cluster.start('a')
      await waitForQuorum(cluster)
      assert.deepEqual([await read('b'), await read('c')], ['acknowledged', 'acknowledged'])
    })

  it('continues with two recreated monitors only after `recover` has announced the loss', async () => {
    await found('ours', 'ours', 'ours')
    await writeWithoutC()
    for (const name of ['a', 'b']) recreate(name, '--monmap', at('current'))
    for (const name of cluster.names) cluster.start(name)
    await untilStatus('c', /"awaited":\[\],"abstaining":\["a","b"\].*monclave recover --id c/)
    cluster.kill('c', 'SIGTERM')
    assert.match(recover('c').stderr, /may have continued without it.*--accept-loss/)
    assert.match(recover('c', '--accept-loss').stdout, /mon\.c is recovered/)
    cluster.start('c')
    await waitForQuorum(cluster, ['a', 'c', 'b'])
    assert.equal(await read('b'), 'old')
  })

  it('needs only a majority after a power failure has torn the last record of every log', async () => {
    await found('ours', 'ours', 'ours')
    cluster.kill(cluster.names)
    for (const [name, rest] of [
      ['b', Buffer.alloc(0)],
      ['c', Buffer.alloc(4096)],
    ] as const) {
      fs.appendFileSync(logOf(name), Buffer.concat([fs.readFileSync(logOf(name)).subarray(0, 20), rest]))
      cluster.start(name)
    }
    await waitForQuorum(cluster, ['b', 'c'])
    assert.equal(await read('c'), 'old')
  })

  it('names a member that was given a monmap of its own, and keeps its quorum while its monitors run', async () => {
    await found('ours', 'ours', 'ours')
    cluster.kill('c')
    execFileSync('monmaptool', [at('current'), '--rm', 'a', '--rm', 'b'])
    run('c', '--inject-monmap', at('current'))
    await waitForQuorum(cluster, ['a', 'b'])
    cluster.start('c')
    await untilMatch(
      () => Promise.resolve(fs.readFileSync(at('ceph.log'), 'utf8')),
      /mon\.c has another history.*MON_HISTORY_DIFFERS/,
    )
    await untilStatus('b', /"state":"peon".*"quorum":\[0,1\]/)
    // As with Ceph's monitors, one that boots takes the injected monmap for its removal.
    cluster.kill('b')
    spawnSync(...cluster.program('b'))
    await untilMatch(() => Promise.resolve(cluster.log('b')), /was removed from the monmap/)
  })

  // Neither tool passes a monmap. Source: ceph src/pybind/mgr/cephadm/services/cephadmservice.py MonService; rook
  // pkg/operator/ceph/cluster/mon/spec.go.
  it('accepts a replacement under the old name as cephadm makes it, and under a new name as Rook does', async () => {
    await found('ours', 'ours', 'ours')
    cluster.kill('c')
    cluster.ok(['mon', 'rm', 'c'])
    const cephadm = `--public-addrv=[v2:${cluster.addressOf('c')}]`
    recreate('c', cephadm)
    run('c', cephadm)
    await waitForQuorum(cluster)
    cluster.kill('a')
    const hosts = ['b', 'c', 'd'].map((name) => `[v2:${cluster.addressOf(name)}]`).join()
    const rook = [
      `--mon-host=${hosts}`,
      '--mon-initial-members=b,c,d',
      `--public-addr=v2:${cluster.addressOf('d')}`,
    ]
    cluster.replace('d', 'ours')
    recreate('d', ...rook)
    run('d', ...rook)
    await waitForQuorum(cluster, ['b', 'c', 'd'])
    cluster.ok(['mon', 'rm', 'a'])
    cluster.kill('b')
    await waitForQuorum(cluster, ['c', 'd'])
    assert.equal(await read('d'), 'old')
  })
})
