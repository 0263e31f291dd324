/** The shell functions of docs/keys.md, while programs with librados stay connected. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { SessionClient } from './session-client.ts'

const FUNCTIONS = readFileSync('docs/keys.md', 'utf8').match(/^\w+\(\) \{$[^]*?^\}$/gm) ?? []
const EACCES = -13

describe('a program that has logged in with the key of client.admin', () => {
  let cluster: QuorumCluster
  let program: SessionClient

  /** Runs a line of the page as `mon.`, which needs no key of a client. */
  const sh = (line: string): void =>
    void execFileSync('sh', ['-ec', [...FUNCTIONS, line].join('\n')], {
      cwd: cluster.directory,
      env: {
        ...process.env,
        CEPH_CONF: cluster.conf,
        CEPH_ARGS: `-n mon. -k ${join(cluster.dataDirectory('a'), 'keyring')}`,
      },
      stdio: 'pipe',
    })
  const codes = async (): Promise<readonly number[]> => [
    (await program.command({ prefix: 'osd stat' })).code,
    (await program.command({ prefix: 'auth ls' })).code,
  ]

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(firstPort(import.meta.filename), ['ours'], ['mon tick interval = 0.2'])
    program = new SessionClient(cluster.directory, cluster.conf, 'program', ['rados_mon_op_timeout=20'])
    await program.connected()
  })
  after(() => {
    if (!haveCeph()) return
    program.signal('SIGKILL')
    cluster.stop()
  })

  it('works on after `change` without reading keys, and is refused after `revoke`, while the new key works', async () => {
    sh('change client.admin; ceph fsid')
    assert.deepEqual(await codes(), [0, EACCES])
    sh('revoke client.admin')
    assert.deepEqual(await codes(), [EACCES, EACCES])
    cluster.ok(['-k', join(cluster.directory, 'client.admin.keyring'), 'auth', 'ls'])
  })
})
