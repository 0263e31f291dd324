import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { until } from '#test/standalone/io/net/loopback.ts'
import { commandLineOfPid } from '#toolkit/client/process-table.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

describe('a program with a cluster that is killed', () => {
  it('leaves no MDS and no manager, also if they have restarted themselves', async function () {
    if (!haveCeph()) this.skip()
    const program = `
      const cluster = await (await import('monclave')).startCluster({ monitors: 1, osds: 1, managers: 1, metadataServers: 1 })
      const dump = async (prefix) => JSON.parse(await cluster.client.commandBytes(prefix, { format: 'json' }))
      const ids = async () => [(await dump('mgr dump')).active_gid, (await dump('fs dump')).filesystems[0].mdsmap.up.mds_0]
      const before = await ids()
      await cluster.command('mgr fail')
      await cluster.command('mds fail', { role_or_gid: '0' })
      while ((await ids()).some((id, at) => !id || id === before[at])) await timers.promises.setTimeout(100)
      fs.writeSync(1, child_process.execFileSync('pgrep', ['-P', String(process.pid), '-f', 'ceph-(mds|mgr) ']))
      process.kill(process.pid, 'SIGKILL')`
    const { signal, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
      encoding: 'utf8',
      timeout: 240_000,
    })
    assert.equal(signal, 'SIGKILL', stderr)
    const pids = stdout.trim().split('\n').map(Number)
    assert.equal(pids.length, 2, stdout)
    await until(() => pids.every((pid) => commandLineOfPid(pid) === undefined), 'the end of both')
  })
})
