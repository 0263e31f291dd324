/** The first start on a store of Ceph's monitor: Monclave has every write, or refuses the store and leaves its files unchanged. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)

describe("a store of Ceph's monitor", () => {
  let cluster: QuorumCluster
  let wal = ''
  const store = (name = ''): string => join(cluster.dataDirectory('a'), 'store.db', name)
  const files = () => readdirSync(store()).map((name) => [name, readFileSync(store(name))] as const)

  const writeWith = (setting: string, value = 'kept'): void => {
    cluster = startQuorum(PORT, ['real'], ['paxos propose interval = 0.05', setting])
    cluster.ok(['config-key', 'set', 'key', value])
    cluster.kill('a', 'SIGTERM')
  }
  const refusal = (): string => {
    const before = files()
    const { status, stderr } = spawnSync(...cluster.program('a', 'ours'), { encoding: 'utf8' })
    assert.equal(status, 1, stderr)
    assert.deepEqual(files(), before)
    return stderr
  }
  const takeOver = (): void => {
    cluster.replace('a', 'ours')
    cluster.start('a')
    assert.equal(cluster.ok(['config-key', 'get', 'key']).trim(), 'kept')
    assert.doesNotMatch(cluster.log('a'), /is damaged/)
  }

  before(function () {
    if (!haveCeph()) this.skip()
  })
  beforeEach(() => (wal = mkdtempSync(join(tmpdir(), 'wal-'))))
  afterEach(() => {
    cluster.stop()
    rmSync(wal, { recursive: true })
  })

  it('is refused while its write-ahead log is in wal_dir, and is whole once that has been moved', () => {
    writeWith(`mon rocksdb options = wal_dir=${wal}`)
    const [, from = '', to = ''] = /move (\S+) into ('.*')/.exec(refusal()) ?? []
    execFileSync('sh', ['-c', `mv ${from} ${to}`])
    takeOver()
    assert.match(cluster.log('a'), /WARNING: mon_rocksdb_options .* without wal_dir/)
  })

  it("is refused in LevelDB's format", () => {
    writeWith('mon keyvaluedb = leveldb')
    assert.match(refusal(), /LevelDB/)
  })

  it('is refused if a block that no start reads is damaged', () => {
    const value = 'x'.repeat(20_000)
    writeWith('', value)
    // A start moves the log's content into a table.
    cluster.start('a')
    cluster.kill('a', 'SIGTERM')
    for (const [name, bytes] of files().filter(([, content]) => content.includes(value))) {
      bytes.write('y', bytes.lastIndexOf(value))
      writeFileSync(store(name), bytes)
    }
    assert.match(refusal(), /checksum mismatch[^]*has not been changed/)
  })

  for (const options of [
    'recycle_log_file_num=4',
    'compression=kLZ4Compression',
    'compaction_style=kCompactionStyleUniversal',
  ])
    it(`is taken over and given back with ${options}`, () => {
      writeWith(`mon rocksdb options = ${options}`)
      takeOver()
      cluster.kill('a', 'SIGTERM')
      cluster.replace('a', 'real')
      cluster.start('a')
      assert.equal(cluster.ok(['config-key', 'get', 'key']).trim(), 'kept')
    })
})
