/** Changes the write-ahead log of a real store. Of its writes, every second one is fsynced, like an accepted value before its commit. */
import assert from 'node:assert/strict'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { DAMAGE_FILE, openCheckedKv } from '#daemon/store/open-checked-kv.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { findLogDamage } from '#io/rocksdb/wal-damage.ts'
import { readAbstention } from '#monitor/quorum/admission/marker.ts'
import { Random } from '#tools/harness/random.ts'
import { right } from '#tools/harness/store/right.ts'

const SECTOR = 512

describe('a write-ahead log', () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'wal-'))
  const [path, copy] = [join(directory, 'store.db'), join(directory, 'copy.db')]
  const random = new Random(1)
  const starts: number[] = []
  let name: string
  let log: Buffer
  /** The last write is an fsynced one, so a power failure may tear it and the write before it. */
  let unsyncedAt: number

  before(async () => {
    const kv = await right(openKv(path, { create: true }))
    name = expectDefined(
      fs.readdirSync(path).find((file) => file.endsWith('.log')),
      'a log',
    )
    for (const [i, bytes] of [100, 2000, 40_000, 900, 50, 3000, 2500, 1500].entries()) {
      const sync = i % 2 === 1
      starts.push(fs.statSync(join(path, name)).size)
      await right(
        kv.commit(transactionOf([put('paxos', sync ? 'pending_v' : 'other', random.bytes(bytes))]), { sync }),
      )
    }
    await right(kv.close)
    log = fs.readFileSync(join(path, name))
    unsyncedAt = expectDefined(starts.at(-2), 'a write')
  })
  after(() => fs.rmSync(directory, { recursive: true }))

  const damageOf = (bytes: Buffer, ...later: Buffer[]) => findLogDamage(bytes, later, ['paxos\0pending_v'])
  const flipped = (at: number, bit: number): Buffer =>
    Buffer.from(log).fill(log.readUInt8(at) ^ (1 << bit), at, at + 1)

  it('is damaged if any one bit flips, also in a header or in the last record', () => {
    const inHeaders = starts.slice(-3).flatMap((start) => Array.from({ length: 7 }, (_, i) => start + i))
    for (const at of [
      ...inHeaders,
      log.length - 1,
      ...Array.from({ length: 20 }, () => random.below(log.length)),
    ])
      for (let bit = 0; bit < 8; bit++)
        assert.match(damageOf(flipped(at, bit)) ?? '', /flipped bit/, `bit ${bit} of byte ${at}`)
  })

  it('is damaged if a sector before the last completed fsync is zeroed or overwritten', () => {
    for (let at = 0; at + SECTOR <= (starts.at(-3) ?? 0); at += 3 * SECTOR)
      for (const sector of [Buffer.alloc(SECTOR), random.bytes(SECTOR)])
        assert.notEqual(damageOf(Buffer.from(log).fill(sector, at, at + SECTOR)), undefined, `byte ${at}`)
  })

  it('is damaged if it is cut short, and the next log has a completed fsync', () => {
    assert.match(damageOf(log.subarray(0, -9), log) ?? '', /before fsynced writes/)
  })

  it('is only torn if it is cut short, or ends in zeros or other bytes', () => {
    for (let at = log.length; at >= unsyncedAt; at -= 13)
      for (const rest of [
        Buffer.alloc(0),
        Buffer.alloc(log.length - at),
        Buffer.alloc(4096),
        random.bytes(SECTOR),
      ])
        assert.equal(damageOf(Buffer.concat([log.subarray(0, at), rest])), undefined, `byte ${at}`)
  })

  it('is only torn if a sector after the last completed fsync was not written, but later ones were', () => {
    for (let at = unsyncedAt - (unsyncedAt % SECTOR); at + SECTOR < log.length; at += SECTOR)
      assert.equal(
        damageOf(Buffer.from(log).fill(0, Math.max(at, unsyncedAt), at + SECTOR)),
        undefined,
        `byte ${at}`,
      )
  })

  /** Leaves the files as `ceph-kvstore-tool destructive-repair` does; test/ceph/monitor/quorum/procedures.test.ts runs that program. */
  const archive = (bytes: Buffer, ...others: readonly string[]): void => {
    fs.rmSync(join(copy, name))
    fs.mkdirSync(join(copy, 'lost'))
    for (const file of [name, ...others]) fs.writeFileSync(join(copy, 'lost', file), bytes)
  }

  for (const [title, change, expected] of [
    ['is intact', () => undefined, undefined],
    ['is torn', () => fs.truncateSync(join(copy, name), log.length - 5), undefined],
    ['is damaged', () => fs.writeFileSync(join(copy, name), flipped(500, 0)), 'damaged'],
    ['was archived by a repair', () => archive(log), undefined],
    ['was damaged, and archived by a repair', () => archive(flipped(500, 0)), 'damaged'],
    ['was archived by a repair that has discarded a table', () => archive(log, '000009.sst'), 'damaged'],
    ['was deleted', () => fs.rmSync(join(copy, name)), 'damaged'],
    [
      'was found damaged by a start that then crashed',
      () => fs.writeFileSync(join(copy, DAMAGE_FILE), ''),
      'damaged',
    ],
  ] as const)
    it(`that ${title} ${expected === undefined ? 'lets its monitor vote' : 'makes its monitor abstain'}, also at the next start`, async () => {
      fs.rmSync(copy, { recursive: true, force: true })
      fs.cpSync(path, copy, { recursive: true })
      change()
      const reports: string[] = []
      for (let start = 0; start < 2; start++) {
        const kv = await right(openCheckedKv(copy, (text) => reports.push(text)))
        const abstention = readAbstention(StoreView.over(kv.disk))
        await right(kv.close)
        assert.equal(abstention?.reason, expected)
      }
      assert.equal(reports.length, expected === undefined ? 0 : 1)
    })
})
