import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'

describe('rocks-kv', () => {
  let path: string
  before(function () {
    if (spawnSync('ceph-kvstore-tool', ['--help']).error !== undefined) this.skip()
  })
  beforeEach(() => {
    path = mkdtempSync(join(tmpdir(), 'kvstore-tool-'))
  })
  afterEach(() => rmSync(path, { recursive: true }))

  it('writes what ceph-kvstore-tool reads', async () => {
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

  for (const name of ['rejected', 'in-log'])
    it(`removes the range deletions of an earlier version once, before it is used: ${name}`, async () => {
      execFileSync('tar', ['-xf', 'test/fixture/store/range-deletions.tar.gz', '-C', path])
      const store = join(path, name)
      const listCopy = (copy: string) => {
        cpSync(store, join(path, copy), { recursive: true })
        return spawnSync('ceph-kvstore-tool', ['rocksdb', join(path, copy), 'list'], { encoding: 'utf8' })
      }
      assert.equal(listCopy('before').status, name === 'rejected' ? 1 : 0)
      const read = await right(openKv(store, { create: false, readOnly: true }))
      const entries = entriesOf(read)
      await right(read.close)
      const reports: string[] = []
      const open = openKv(store, { create: false, report: (text) => reports.push(text) })
      const kv = await right(open)
      assert.deepEqual(entriesOf(kv), entries)
      assert.equal(listCopy('after').stdout, entries.map(([key]) => `${key.replace('\0', '\t')}\n`).join(''))
      await right(kv.close)
      for (const file of readdirSync(store))
        assert.ok(!readFileSync(join(store, file)).includes('rocksdb.range_del'), file)
      await right((await right(open)).close)
      assert.match(reports.join('\n'), /^compacting .* once, .*\nfinished the compaction of .*$/)
    })
})
