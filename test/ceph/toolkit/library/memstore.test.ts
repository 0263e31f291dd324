/** A kept cluster whose OSD has its objects in memory, and whose launcher or OSD ends in an unplanned way. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { commandLineOfPid } from '#toolkit/client/process-table.ts'
import { startCluster } from '#toolkit/library/monclave.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

describe('a temporary cluster, whose OSDs use memstore', () => {
  it('keeps the data of snapshots when their PG moves', async function () {
    if (!haveCeph()) this.skip()
    await using cluster = await startCluster({
      monitors: 1,
      osds: 2,
      managers: 0,
      options: { osd_pool_default_size: 1 },
      pools: ['images:rbd'],
    })
    const env = { ...process.env, ...cluster.env }
    const printed = execFileSync('/usr/bin/python3', ['test/findings/memstore-snapshots.py'], {
      env,
      encoding: 'utf8',
    })
    assert.equal(printed, 'wrong before the move: []\nwrong after the move: []\n')
  })
})

describe('a kept cluster with memstore', () => {
  const folder = mkdtempSync(join(tmpdir(), 'memstore-'))
  // Without monitors, an OSD waits for them for that long. A fast shutdown would not save the objects.
  const options = { osd_mon_shutdown_timeout: 1, osd_fast_shutdown: true }
  const settings = {
    folder,
    monitors: 1,
    osds: 1,
    managers: 0,
    osdStore: 'memstore',
    pools: ['p'],
    options,
  } as const
  const rados = ['-c', join(folder, 'ceph.conf'), '-p', 'p']
  const put = (name: string) => execFileSync('rados', [...rados, 'put', name, '/etc/passwd'])
  const pidOf = (name: string): number => Number(readFileSync(join(folder, `${name}.pid`), 'utf8'))
  const assertStored = async (name: string): Promise<void> => {
    await using _ = await startCluster({ folder })
    execFileSync('rados', [...rados, 'stat', name])
  }

  before(function () {
    if (!haveCeph()) this.skip()
  })
  after(() => rmSync(folder, { recursive: true }))

  it('keeps its objects if the program is killed while the OSD is paused', async () => {
    const program = `
      const cluster = await (await import('monclave')).startCluster(${JSON.stringify(settings)})
      child_process.execFileSync('rados', [...${JSON.stringify(rados)}, 'put', 'first', '/etc/passwd'])
      cluster.pause('osd.0')
      process.kill(process.pid, 'SIGKILL')`
    const { signal, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program])
    assert.equal(signal, 'SIGKILL', String(stderr))
    await assertStored('first')
  })

  it('keeps them if monclave run is killed', async () => {
    execFileSync('bin/monclave', ['run', '--detach', '--dir', folder])
    put('second')
    process.kill(pidOf('monclave'), 'SIGKILL')
    await until(() => commandLineOfPid(pidOf('monclave')) === undefined, 'the end of the launcher')
    await assertStored('second')
  })

  it('keeps them if the OSD is told to stop by several at once', async () => {
    const cluster = await startCluster({ folder })
    put('third')
    cluster.pause('a')
    process.kill(pidOf('osd.0'), 'SIGTERM')
    await Promise.all([cluster.kill('osd.0'), cluster.stop()])
    await assertStored('third')
  })

  for (const signal of ['SIGKILL', 'SIGABRT'])
    it(`refuses each start after the OSD has ended by ${signal}, until the remedy is followed`, async () => {
      const cluster = await startCluster({ folder })
      const pid = pidOf('osd.0')
      process.kill(pid, signal)
      await until(() => commandLineOfPid(pid) === undefined, 'the end of the OSD', 120_000)
      await cluster.kill('osd.0')
      const refusal = /^osd\.0: objects are lost, because memstore[^]*: (rm .*)$/
      const restart = await cluster.start('osd.0').then(String, (error: unknown) => (error as Error).message)
      await cluster.stop()
      assert.match(restart, refusal)
      await assert.rejects(startCluster({ folder }), { message: refusal })
      execFileSync('sh', ['-c', refusal.exec(restart)![1]!])
      await assertStored('third')
    })
})
