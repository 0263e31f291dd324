/** Running monitors whose fsyncs strace delays: no write is acknowledged before every member has fsynced it. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

/** Far longer than a command takes otherwise. A slow machine cannot make this test fail. */
const DELAY_MS = 2000

describe('a write to a quorum', () => {
  let cluster: QuorumCluster | undefined

  before(async function () {
    if (!haveCeph() || spawnSync('strace', ['-V']).status !== 0) this.skip()
    // Otherwise the monitor with the slow disk leaves the quorum.
    const settings = ['monclave_silence = 10']
    cluster = startQuorum(firstPort(import.meta.filename), ['ours', 'ours', 'ours'], settings)
    await waitForQuorum(cluster)
    cluster.ok(['config-key', 'set', 'first', 'x'])
  })

  after(() => cluster?.stop())

  for (const [name, role] of [
    ['a', 'its leader'],
    ['c', 'each peon'],
  ] as const)
    it(`waits for the fsync of ${role}`, async () => {
      assert.ok(cluster)
      const pid = readFileSync(join(cluster.directory, `mon.${name}.pid`), 'utf8').trim()
      const delay = [
        '-e',
        'trace=fdatasync,fsync',
        '-e',
        `inject=fdatasync,fsync:delay_exit=${DELAY_MS * 1000}`,
      ]
      const strace = spawn('strace', ['-f', '-o', '/dev/null', ...delay, '-p', pid], {
        stdio: ['ignore', 'ignore', 'pipe'],
      })
      try {
        const [said] = (await once(createInterface(strace.stderr), 'line')) as [string]
        assert.match(said, /attached/)
        const beganMs = performance.now()
        await cluster.okAt('a', ['config-key', 'set', name, 'x'])
        const tookMs = performance.now() - beganMs
        assert.ok(tookMs >= DELAY_MS, `acknowledged after ${tookMs} ms`)
      } finally {
        strace.kill()
        await once(strace, 'close')
      }
    })
})
