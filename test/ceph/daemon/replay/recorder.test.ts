/** The recording of a whole cluster, with Ceph's own daemons and clients, replays as recorded. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { startCluster } from '#toolkit/library/monclave.ts'
import { assertDirectoryReplays } from '#tools/replay/chaos.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const RECORDER_BYTES = 16 << 20

describe('the recording of a cluster with an OSD and a manager', function () {
  this.timeout(600_000)

  it('replays as recorded starting from any of its files, and contains none of the daemons’ keys', async function () {
    if (!haveCeph()) this.skip()
    const directory = mkdtempSync(join(tmpdir(), 'recording-'))
    const options = { monclave_recorder: directory, monclave_recorder_size: RECORDER_BYTES }
    const cluster = await startCluster({ osds: 1, managers: 1, options })
    const ceph = async (...args: readonly string[]): Promise<string> =>
      (await promisify(execFile)('ceph', ['-c', cluster.conf, ...args])).stdout
    let keys: readonly string[]
    try {
      await ceph('osd', 'pool', 'create', 'rbd', '8')
      await cluster.kill((await cluster.quorum()).leader)
      // Enough for a further file.
      for (let i = 0; i < 100; i++) await cluster.client.commandBytes('fsid', {}, randomBytes(100_000))
      await ceph('pg', 'stat')
      keys = (await ceph('auth', 'ls')).match(/(?<=key: )\S+/g) ?? []
    } finally {
      await cluster.stop()
    }
    assert.ok(keys.length > 3)
    const secrets = keys.flatMap((key) => [key, Buffer.from(key, 'base64').subarray(-16)])
    assert.ok(assertDirectoryReplays(directory, secrets, RECORDER_BYTES).snapshotCount > 0)
    rmSync(directory, { recursive: true })
  })
})
