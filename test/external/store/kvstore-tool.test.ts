import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { right } from '#tools/harness/store/right.ts'

describe('rocks-kv', () => {
  const path = mkdtempSync(join(tmpdir(), 'kvstore-tool-'))
  after(() => rmSync(path, { recursive: true }))

  it('writes what ceph-kvstore-tool reads', async function () {
    if (spawnSync('ceph-kvstore-tool', ['--help']).error !== undefined) this.skip()
    const kv = await right(openKv(path, { create: true }))
    await right(
      kv.commit(transactionOf([put('paxos', '1', Buffer.from('value')), put('mkfs', 'x', Buffer.from(''))]), {
        sync: true,
      }),
    )
    await right(kv.close)
    const tool = spawnSync('ceph-kvstore-tool', ['rocksdb', path, 'list'])
    assert.equal(tool.stdout.toString(), 'mkfs\tx\npaxos\t1\n')
  })
})
