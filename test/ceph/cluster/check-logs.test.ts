/**
 * `monclave check-logs` on fresh logs of Ceph's own monitors, of every available release. With REWRITE=1 their lines about
 * elections and Paxos replace those in test/fixture/ceph-log/.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { recordLog } from '#test/standalone/ceph-log/recorded.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { waitForQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { logFiles, makeLoggedQuorum, runLoggedQuorum } from './logged-quorum.ts'

const PORT = firstPort(import.meta.filename)
const MONCLAVE = resolve(import.meta.dirname, '../../../bin/monclave')

const check = (cluster: QuorumCluster): { readonly status: number | null; readonly stdout: string } =>
  spawnSync(MONCLAVE, ['check-logs', ...logFiles(cluster)], { encoding: 'utf8' })

for (const [at, release] of cephReleases().entries())
  describe(`check-logs with monitors of ${release.version}`, () => {
    let cluster: QuorumCluster

    before(async () => {
      cluster = makeLoggedQuorum(PORT + 10 * at, release)
      await runLoggedQuorum(cluster)
      cluster.stop({ keep: true })
      if (process.env['REWRITE'] === '1')
        for (const name of cluster.names) recordLog(release.version, name, cluster.log(name))
    })
    after(() => {
      cluster.stop()
    })

    it('accepts the logs of a killed leader, a peon that is behind, and a store sync', () => {
      const all = cluster.names.map(cluster.log).join()
      assert.match(all, /begin on old learned value/)
      assert.match(all, /share_state peer has/)
      assert.match(cluster.log('c'), /sync_start \S+ full/)
      const { status, stdout } = check(cluster)
      assert.equal(status, 0, stdout)
      assert.match(stdout, /values committed: [1-9]\d+\n[^]*\nconforms\n$/)
    })

    it('rejects the logs, naming file and line, when a peon accepts under another proposal number', () => {
      const [, file = ''] = logFiles(cluster)
      const lines = cluster.log('b').split('\n')
      const changed = lines.findIndex((line) => line.includes('accepting value for '))
      writeFileSync(file, lines.with(changed, `${lines[changed] ?? ''}0`).join('\n'))
      const { status, stdout } = check(cluster)
      assert.equal(status, 1, stdout)
      assert.ok(stdout.includes(`\n${file}:${changed + 1}: mon.b, HandleBegin`), stdout)
    })

    it('accepts the log of a monitor that is alone and is killed', async () => {
      const alone = makeLoggedQuorum(PORT + 10 * at + 5, release, 1)
      try {
        for (const value of ['before', 'after']) {
          alone.start('a')
          await waitForQuorum(alone)
          alone.ok(['config-key', 'set', 'n', value])
          alone.kill('a')
        }
        const { status, stdout } = check(alone)
        assert.equal(status, 0, stdout)
        assert.match(stdout, /quorums formed: 3\n/)
      } finally {
        alone.stop()
      }
    })
  })
