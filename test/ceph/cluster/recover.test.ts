/** Two of three monitors are lost, and `monclave recover` lets the third continue alone. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { staleReads } from '#tools/harness/contract/register-history.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { judgeTimes, monclave, ROUNDS } from '../support/disaster-tools.ts'
import { KillClient } from '../support/kill-client.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)

describe('monclave recover with one of three monitors', () => {
  let cluster: QuorumCluster
  const recover = (code: number, id: string, ...args: readonly string[]): string =>
    monclave(code, 'recover', '--id', id, '-c', cluster.conf, ...args)
  const untilState = (name: string, state: RegExp): Promise<void> => {
    const status = (): string =>
      cluster.ceph(['--admin-daemon', cluster.adminSocket(name), 'mon_status']).stdout
    return until(
      `mon.${name} is ${state.source}`,
      () => state.test(/"state": "\w+/.exec(status())?.[0] ?? ''),
      status,
    )
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], ['mon tick interval = 1'])
    await waitForQuorum(cluster)
    cluster.ok(['config-key', 'set', 'first', 'yes'])
  })
  after(() => cluster.stop())

  it('refuses while the monitor runs, and while the others have a quorum', () => {
    assert.match(recover(1, 'a', '--yes'), /mon\.a runs: stop it first/)
    cluster.kill('a')
    cluster.ok(['config-key', 'set', 'last', 'yes'])
    assert.match(recover(1, 'a', '--yes'), /in a quorum|a majority is left/)
  })

  it('refuses while a monitor merely hangs, and while a majority is left', async () => {
    cluster.ok(['config-key', 'set', 'last', 'acknowledged'])
    cluster.kill('b', 'SIGSTOP')
    await untilState('c', /probing|electing/)
    assert.match(recover(1, 'a', '--yes', '--lost', 'b'), /mon\.b: accepts connections, but does not reply/)
    cluster.kill('b')
    assert.match(recover(1, 'a', '--yes'), /a majority is left/)
  })

  it('refuses a monitor that died before the last quorum ended', () => {
    cluster.kill('c')
    assert.match(
      recover(1, 'a', '--yes', '--lost', 'b', 'c'),
      /did not see its last quorum end.*--accept-loss/,
    )
  })

  it('needs --lost for monitors that are not running', () => {
    assert.match(recover(1, 'c', '--accept-loss'), /perhaps not lost.*--lost a b\n/)
  })

  it('prints its plan first, and then forms a quorum of one with every acknowledged write', () => {
    // mon.b hung, and how long mon.c waited for it depends on the machine's load.
    assert.match(
      recover(0, 'c', '--accept-loss', '--lost', 'a', 'b'),
      /only mon\.c\.[^]*Nothing has been changed/,
    )
    recover(0, 'c', '--accept-loss', '--yes', '--lost', 'a', 'b')
    cluster.start('c')
    assert.equal(cluster.ok(['config-key', 'get', 'last']).trim(), 'acknowledged')
    assert.match(cluster.ok(['mon', 'stat']), / 1 mons /)
  })

  it('raises an alarm when the lost monitors return as a quorum of their own', async () => {
    cluster.kill('c')
    for (const name of ['a', 'b']) cluster.start(name)
    // Monitors that started less than 15 s ago are still booting, and exit when they hear of their removal.
    const status = (): string =>
      cluster.ceph(['--admin-daemon', cluster.adminSocket('a'), 'mon_status']).stdout
    await sleep(15_000)
    await until('an older quorum', () => Number(/"quorum_age": (\d+)/.exec(status())?.[1]) > 15, status)
    cluster.start('c')
    const began = performance.now()
    const report = (): string =>
      cluster.ceph(['-m', `v2:${cluster.addressOf('c')}`, 'health', 'detail']).stdout
    await until('the alarm', () => /MON_SPLIT[^]*was removed as lost/.test(report()), report, 40_000)
    judgeTimes('the alarm', [performance.now() - began], 10_000)
  })

  it('makes a lost monitor exit that boots while the survivor runs', async () => {
    cluster.kill(['a', 'b'])
    spawnSync(...cluster.program('b'))
    await until(
      'its exit',
      () => cluster.log('b').includes('was removed from the monmap'),
      () => cluster.log('b'),
    )
  })
})

describe('monclave recover after two of three monitors were killed under load', () => {
  /** Returns the time from the command until a write is acknowledged. */
  const round = async (cluster: QuorumCluster, seed: number): Promise<number> => {
    await waitForQuorum(cluster)
    const load = new KillClient(cluster.directory, cluster.conf, seed)
    try {
      await until(
        'some load',
        () => load.progress() > 20_000,
        () => `${load.progress()} bytes of history`,
      )
      const left = cluster.names[seed % 3] ?? ''
      const lost = cluster.names.filter((name) => name !== left)
      cluster.kill(lost)
      const status = (): string =>
        cluster.ceph(['--admin-daemon', cluster.adminSocket(left), 'mon_status']).stdout
      await until('the end of the quorum', () => status().includes('"state": "probing"'), status)
      cluster.kill(left, 'SIGTERM')
      const began = performance.now()
      monclave(0, 'recover', '--id', left, '-c', cluster.conf, '--yes', '--lost', ...lost)
      cluster.start(left)
      cluster.ok(['config-key', 'set', 'after', 'yes'])
      const ms = performance.now() - began
      // The clients find the monitor again, and read what they have written before.
      const before = load.progress()
      await until(
        'more load',
        () => load.progress() > before + 20_000,
        () => cluster.log(left),
      )
      assert.deepEqual(await load.stop(), { hanging: [], failures: [] })
      assert.deepEqual(staleReads(load.history()), [])
      return ms
    } finally {
      load.kill()
    }
  }

  it('loses no acknowledged write, whichever monitor survives', async function () {
    if (!haveCeph()) this.skip()
    const times: number[] = []
    for (let seed = 0; seed < ROUNDS; seed++) {
      const cluster = startQuorum(
        PORT + 30,
        ['ours', 'ours', 'ours'],
        ['mon client hunt interval max multiple = 1'],
      )
      times.push(await round(cluster, seed).finally(() => cluster.stop()))
    }
    judgeTimes('the first write', times, 5000)
  }).timeout(ROUNDS * 150_000)
})

describe('monclave recover with two of five monitors', () => {
  let cluster: QuorumCluster
  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT + 10, ['ours', 'ours', 'ours', 'ours', 'ours'])
    await waitForQuorum(cluster)
  })
  after(() => cluster.stop())

  it('keeps the other survivor, which joins without a restart', () => {
    cluster.kill('d')
    cluster.ok(['config-key', 'set', 'kept', 'yes'])
    cluster.kill(['a', 'b', 'c', 'e'])
    cluster.start('d')
    assert.match(
      monclave(
        0,
        'recover',
        '--id',
        'e',
        '-c',
        cluster.conf,
        '--accept-loss',
        '--yes',
        '--lost',
        'a',
        'b',
        'c',
      ),
      /only mon\.e, mon\.d\./,
    )
    cluster.start('e')
    assert.equal(cluster.ok(['config-key', 'get', 'kept']).trim(), 'yes')
    assert.match(cluster.ok(['mon', 'stat']), / 2 mons .* quorum 0,1 d,e/)
  })
})

describe('monclave recover with a monitor that was not in the last quorum', () => {
  let cluster: QuorumCluster
  const refusal = (): string =>
    monclave(1, 'recover', '--id', 'c', '-c', cluster.conf, '--yes', '--lost', 'a', 'b')
  beforeEach(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT + 20, ['ours', 'ours', 'ours'])
    await waitForQuorum(cluster)
  })
  afterEach(() => cluster.stop())

  it('refuses the monitor that was paused', async () => {
    cluster.ok(['config-key', 'set', 'key', 'old'])
    cluster.kill('c', 'SIGSTOP')
    const pause = sleep(10_000)
    cluster.ok(['config-key', 'set', 'key', 'new'])
    await pause
    cluster.kill(['a', 'b'])
    cluster.kill('c', 'SIGCONT')
    const status = (): string =>
      cluster.ceph(['--admin-daemon', cluster.adminSocket('c'), 'mon_status']).stdout
    await until('the end of the quorum', () => /"state": "(?:probing|electing)"/.test(status()), status)
    cluster.kill('c', 'SIGTERM')
    assert.match(refusal(), /continued without it\. .*add --accept-loss/)
  })

  it('refuses the monitor that has left the quorum, which lacks later writes', () => {
    cluster.ok(['config-key', 'set', 'earlier', 'yes'])
    cluster.ok(['--admin-daemon', cluster.adminSocket('c'), 'quorum', 'exit'])
    cluster.kill('c')
    cluster.ok(['config-key', 'set', 'later', 'yes'])
    cluster.kill(['a', 'b'])
    assert.match(refusal(), /add --accept-loss/)
  })
})
