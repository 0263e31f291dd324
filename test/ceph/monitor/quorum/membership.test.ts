/** Tests adding a monitor of ours to a running quorum and removing it, with a quorum of ours and one of Ceph's. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { MonProcesses } from '#test/ceph/support/mon-process.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import {
  damageInLog,
  makeQuorum,
  type QuorumCluster,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'

const PORT = firstPort(import.meta.filename)

const SETTINGS = ['mon lease = 2', 'mon election timeout = 2', '[client]', 'admin socket =']
const EXIT_MS_MAX = 30_000

/**
 * A quorum whose processes are watched: `deaths` has the monitors that ended without being killed, with their exit codes.
 */
interface Watched {
  readonly cluster: QuorumCluster
  readonly monitors: MonProcesses
}

const watched = (...args: Parameters<typeof makeQuorum>): Watched => {
  const cluster = makeQuorum(...args)
  const monitors = new MonProcesses(cluster)
  for (const name of cluster.names) monitors.start(name)
  return { cluster, monitors }
}

const endAll = async ({ cluster, monitors }: Watched, names: readonly string[]): Promise<void> => {
  await monitors.kill(names)
  cluster.stop()
}

const add = ({ cluster, monitors }: Watched, name: string): void => {
  const { code, stderr } = cluster.ceph(['mon', 'add', name, cluster.addressOf(name)])
  assert.deepEqual([code, stderr], [0, `adding mon.${name} at v2:${cluster.addressOf(name)}/0\n`])
  cluster.makeFurther(name, 'ours')
  monitors.start(name)
}

// The process must end by itself, with exit code 0.
const remove = async ({ cluster, monitors }: Watched, name: string): Promise<void> => {
  const endedBefore = monitors.deaths.length
  cluster.ok(['mon', 'rm', name])
  const end = Date.now() + EXIT_MS_MAX
  while (monitors.isRunning(name)) {
    assert.ok(Date.now() < end, `mon.${name} still runs, ${EXIT_MS_MAX} ms after it was removed`)
    await sleep(50)
  }
  assert.deepEqual(monitors.deaths.slice(endedBefore), [`mon.${name} ended with 0`])
}

const write = ({ cluster }: Watched, key: string): void => {
  cluster.ok(['config-key', 'set', key, `written ${key}`])
}

// Checks at each of `names` that it has the key, and the same monmap with exactly these monitors.
const sameAtEach = async ({ cluster }: Watched, names: readonly string[], key: string): Promise<void> => {
  const first = await cluster.okAt(names[0] ?? '', ['mon', 'dump', '-f', 'json'])
  const { mons } = JSON.parse(first) as { readonly mons: readonly { readonly name: string }[] }
  assert.deepEqual(
    mons.map(({ name }) => name),
    names,
  )
  for (const mon of names) {
    assert.equal(await cluster.okAt(mon, ['mon', 'dump', '-f', 'json']), first, `mon.${mon}`)
    assert.equal((await cluster.okAt(mon, ['config-key', 'get', key])).trim(), `written ${key}`)
  }
}

describe('membership of a quorum of ours', () => {
  let quorum: Watched

  before(async function () {
    if (!haveCeph()) this.skip()
    quorum = watched(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    await waitForQuorum(quorum.cluster)
    write(quorum, 'before/all')
  })

  after(() => endAll(quorum, ['a', 'b', 'c', 'd']))

  it('a monitor that is added joins, and has the earlier writes', async () => {
    add(quorum, 'd')
    await waitForQuorum(quorum.cluster, ['a', 'b', 'c', 'd'])
    write(quorum, 'with/four')
    await sameAtEach(quorum, ['a', 'b', 'c', 'd'], 'with/four')
    await sameAtEach(quorum, ['a', 'b', 'c', 'd'], 'before/all')
  })

  it('a monitor whose address was changed while it was down comes back at the new one', async () => {
    await quorum.monitors.kill(['d'])
    await waitForQuorum(quorum.cluster, ['a', 'b', 'c'])
    quorum.cluster.ok(['mon', 'set-addrs', 'd', `v2:127.0.0.1:${PORT + 8}`])
    quorum.monitors.start('d')
    await waitForQuorum(quorum.cluster, ['a', 'b', 'c', 'd'])
  })

  it('a monitor that is removed exits, and the others accept writes', async () => {
    await remove(quorum, 'd')
    await waitForQuorum(quorum.cluster, ['a', 'b', 'c'])
    write(quorum, 'without/d')
    await sameAtEach(quorum, ['a', 'b', 'c'], 'without/d')
  })

  it('a monitor that was removed refuses to start', () => {
    const [program, args] = quorum.cluster.program('d')
    const { status, stderr } = spawnSync(program, [...args, '-f'], { encoding: 'utf8', timeout: 30_000 })
    assert.equal(status, 1, stderr)
    assert.match(stderr, /not in monmap and have been in a quorum before; must have been removed/)
  })

  it('a leader that is removed exits, and the next monitor leads', async () => {
    assert.deepEqual(await quorum.monitors.leaders(), ['a'])
    await remove(quorum, 'a')
    const { quorum_leader_name: leader } = await waitForQuorum(quorum.cluster, ['b', 'c'])
    assert.equal(leader, 'b')
    write(quorum, 'without/a')
    await sameAtEach(quorum, ['b', 'c'], 'without/a')
  })
})

describe('a second monitor that is created like the first, with the same ceph.conf', () => {
  let quorum: Watched

  before(async function () {
    if (!haveCeph()) this.skip()
    quorum = watched(PORT + 20, ['ours'], SETTINGS)
    await waitForQuorum(quorum.cluster)
  })

  after(() => endAll(quorum, ['a']))

  for (const made of ['ours', 'real'] as const)
    it(`creates no cluster of its own while the first is stopped, if its directory was created by ${made}`, async () => {
      const run = (as: typeof made, ...args: readonly string[]) => {
        const common = ['-c', quorum.cluster.conf, '-i', `by-${made}`]
        const [program] = quorum.cluster.program('a', as)
        return spawnSync(program, [...common, ...args], { encoding: 'utf8', timeout: 30_000 })
      }
      assert.equal(run(made, '--mkfs').status, 0)
      await quorum.monitors.kill(['a'])
      const { status, stderr } = run('ours', '-f')
      assert.equal(status, 1, stderr)
      assert.match(stderr, /no public_addr or public_network specified|cluster \S+ exists already/)
      quorum.monitors.start('a')
      await waitForQuorum(quorum.cluster)
    })
})

describe('membership of a quorum of real monitors', () => {
  let quorum: Watched

  before(async function () {
    if (!haveCeph()) this.skip()
    quorum = watched(PORT + 10, ['real', 'real'], SETTINGS)
    await waitForQuorum(quorum.cluster)
    write(quorum, 'before/ours')
  })

  after(() => endAll(quorum, ['a', 'b', 'c']))

  it('a monitor of ours that is added joins, and has the earlier writes', async () => {
    add(quorum, 'c')
    await waitForQuorum(quorum.cluster, ['a', 'b', 'c'])
    write(quorum, 'with/ours')
    await sameAtEach(quorum, ['a', 'b', 'c'], 'with/ours')
    await sameAtEach(quorum, ['a', 'b', 'c'], 'before/ours')
  })

  it('a monitor of ours that is removed exits, and the real ones accept writes', async () => {
    await remove(quorum, 'c')
    await waitForQuorum(quorum.cluster, ['a', 'b'])
    write(quorum, 'without/ours')
    await sameAtEach(quorum, ['a', 'b'], 'without/ours')
    assert.deepEqual(
      ['a', 'b'].map((name) => quorum.monitors.isRunning(name)),
      [true, true],
    )
  })

  it('no log has a crc mismatch or a failed assertion', () => {
    for (const name of ['a', 'b', 'c']) assert.deepEqual(damageInLog(quorum.cluster, name), [], `mon.${name}`)
  })
})
