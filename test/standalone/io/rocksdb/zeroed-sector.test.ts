/**
 * Whichever sector of a monitor's write-ahead log is zeroed, the monitor abstains, or has every fsynced write. The log is that of a real
 * store, with the writes of a whole monitor, and is opened as at a start.
 *
 * The exception is the end of the log, which looks as if a power failure had interrupted the last fsync.
 */
import assert from 'node:assert/strict'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { StoreView } from '#ceph/store/view.ts'
import { openCheckedKv } from '#daemon/store/open-checked-kv.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { LOG_NAME } from '#io/rocksdb/wal-damage.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import { readAbstention } from '#monitor/quorum/admission/marker.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { right } from '#tools/harness/store/right.ts'

const SECTOR = 512
const MON = 2

type Write = Extract<MonitorEffect, { _tag: 'Write' }>

/** The writes of a peon that accepts a few values, and of what it does `then`. */
const writesOf = (then: (quorum: SimulatedQuorum, write: () => void) => void): readonly Write[] => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  const writes: Write[] = []
  const write = (): void =>
    assert.equal(
      quorum.ask(0, { prefix: 'config-key set', key: `k${writes.length}`, val: 'v'.repeat(150) }).code,
      0,
    )
  write()
  quorum.until(() => quorum.isQuorum(0, 1, MON))
  quorum.wait(3000)
  quorum.onEffect = ({ index }, effect) =>
    void (index === MON && effect._tag === 'Write' && writes.push(effect))
  for (let i = 0; i < 6; i++) write()
  then(quorum, write)
  return writes
}

/** Misses more versions than a leader would send it, and so syncs them. */
const syncRecentValues = (quorum: SimulatedQuorum, write: () => void): void => {
  quorum.crash(MON)
  for (let i = 0; i < 12; i++) write()
  quorum.start(MON)
  quorum.until(() => quorum.mon(MON).state.phase === 'synchronizing')
  quorum.until(() => quorum.mon(MON).state.phase !== 'synchronizing')
}

describe('a monitor whose write-ahead log has a zeroed sector', () => {
  let directory: string
  beforeEach(() => (directory = fs.mkdtempSync(join(tmpdir(), 'sector-'))))
  afterEach(() => fs.rmSync(directory, { recursive: true }))

  /** Returns the log's name, and the offset of each write. Another program is imitated by fsyncing nothing, so that it leaves no notes. */
  const writeStore = async (path: string, writes: readonly Write[], isOwn: boolean) => {
    const kv = await right(openKv(path, { create: true }))
    const name = expectDefined(
      fs.readdirSync(path).find((file) => LOG_NAME.test(file)),
      'a log',
    )
    const offsets: number[] = []
    for (const { transaction, durable } of writes) {
      offsets.push(fs.statSync(join(path, name)).size)
      await right(kv.commit(transaction, { sync: durable && isOwn }))
    }
    await right(kv.close)
    return { name, offsets }
  }

  const abstainsWithout = async (path: string, name: string, at: number): Promise<boolean> => {
    const copy = join(directory, `copy-${at}`)
    fs.cpSync(path, copy, { recursive: true })
    const log = fs.readFileSync(join(copy, name))
    fs.writeFileSync(join(copy, name), log.fill(0, at, Math.min(at + SECTOR, log.length)))
    const kv = await right(openCheckedKv(copy, () => undefined))
    const abstention = readAbstention(StoreView.over(kv.disk))
    await right(kv.close)
    return abstention !== undefined
  }

  for (const [what, then, isOwn] of [
    ['as a peon', () => undefined, true],
    ['in a store sync', syncRecentValues, true],
    ['as a peon under another program', () => undefined, false],
  ] as const)
    it(`abstains if it has lost a write that it has fsynced ${what}`, async () => {
      const writes = writesOf(then).filter(({ transaction }) => transaction.ops.length > 0)
      const path = join(directory, 'store.db')
      const { name, offsets } = await writeStore(path, writes, isOwn)
      const lastSync = writes.slice(0, -1).findLastIndex(({ durable }) => durable)
      // Without notes, the last fsynced write must itself be intact.
      const end = expectDefined(offsets[isOwn ? lastSync + 1 : lastSync], 'a write')
      assert.ok(end > 4 * SECTOR)
      for (let at = 0; at + SECTOR <= end; at += SECTOR)
        assert.ok(await abstainsWithout(path, name, at), `the sector at byte ${at} of ${end}`)
    })

  it('votes if the sector follows its last fsync, as after a power failure', async () => {
    const writes = writesOf(() => undefined)
    const unsynced = writes
      .map((write) => ({ ...write, durable: false }))
      .filter((_, at) => !writes[at]?.durable)
    const path = join(directory, 'store.db')
    const { name, offsets } = await writeStore(path, [...writes, ...unsynced], true)
    const first = Math.ceil(expectDefined(offsets[writes.length], 'a write') / SECTOR) * SECTOR
    assert.ok(first + SECTOR < expectDefined(offsets.at(-1), 'a write'))
    assert.equal(await abstainsWithout(path, name, first), false)
  })
})
