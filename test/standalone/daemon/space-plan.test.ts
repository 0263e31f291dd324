import assert from 'node:assert/strict'
import { type Inode, type Limits, type OwnFile, planRemovals } from '#daemon/space/plan.ts'

const MIB = 1 << 20
/** One rewrite of the store of 100 MiB, with the margin of 32 MiB. */
const REWRITE = 132

let inodeCount = 0n
const inode = (mib: number, links = 1): Inode => ({ number: ++inodeCount, links, bytes: mib * MIB })
const file = (kind: OwnFile['kind'], madeMs: number, isNewest: boolean, ...inodes: Inode[]): OwnFile => ({
  kind,
  madeMs,
  isNewest,
  inodes,
})

const FILES = [
  file('backup', 4, true, inode(10)),
  file('backup', 2, false, inode(10)),
  file('trace file', 5, true, inode(10)),
  file('trace file', 3, false, inode(10)),
  file('crash report', 1, false, inode(10)),
]

const removed = (freeMib: number, files = FILES, limits: Partial<Limits> = {}, transientMib = 0): number[] =>
  planRemovals(
    {
      totalBytes: 10_000 * MIB,
      availableBytes: freeMib * MIB,
      storeBytes: 100 * MIB,
      transientBytes: transientMib * MIB,
    },
    files,
    { startBytes: 0, isStarting: false, ...limits },
  ).map(({ file: { madeMs } }) => madeMs)

describe('the files that make room for the store', () => {
  it('are the oldest of any kind, until the store can be rewritten twice', () => {
    assert.deepEqual(removed(2 * REWRITE), [])
    assert.deepEqual(removed(2 * REWRITE - 1), [1])
    assert.deepEqual(removed(2 * REWRITE - 11), [1, 2])
  })

  it('include the newest ones only if it cannot be rewritten once, and the newest backup last', () => {
    assert.deepEqual(removed(REWRITE - 30), [1, 2, 3])
    assert.deepEqual(removed(REWRITE - 31), [1, 2, 3, 5])
    assert.deepEqual(removed(REWRITE - 41), [1, 2, 3, 5, 4])
  })

  it('do not go for the space that a running compaction has already used', () => {
    assert.deepEqual(removed(2 * REWRITE - 90, FILES, {}, 90), [])
  })

  it('free a table file with its last link', () => {
    const shared = inode(50, 2)
    const backups = [1, 2, 3].map((madeMs) => file('backup', madeMs, false, madeMs < 3 ? shared : inode(50)))
    assert.deepEqual(removed(2 * REWRITE - 1, backups), [1, 2])
  })

  it('do not include a newest backup whose table files the store still has', () => {
    assert.deepEqual(removed(0, [file('backup', 1, true, inode(100, 2), inode(0.1))]), [])
  })

  it('go for mon_data_avail_crit only if that helps, and the newest only before a start', () => {
    const startBytes = 600 * MIB
    assert.deepEqual(removed(570, FILES, { startBytes }), [1, 2, 3])
    assert.deepEqual(removed(569, FILES, { startBytes }), [])
    assert.deepEqual(removed(550, FILES, { startBytes, isStarting: true }), [1, 2, 3, 5, 4])
    assert.deepEqual(removed(549, FILES, { startBytes, isStarting: true }), [])
  })
})
