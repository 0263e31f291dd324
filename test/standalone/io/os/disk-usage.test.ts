import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DiskMeter } from '#io/os/disk-usage.ts'
import type { DiskUsage } from '#service/health/disk.ts'

describe('DiskMeter', () => {
  const directory = mkdtempSync(join(tmpdir(), 'disk-usage-'))
  after(() => {
    rmSync(directory, { recursive: true })
  })

  it('measures the size of the store and the space of its file system', async () => {
    mkdirSync(join(directory, 'store.db'))
    for (const [name, bytes] of [
      ['1.sst', 100],
      ['2.log', 23],
    ] as const)
      writeFileSync(join(directory, 'store.db', name), Buffer.alloc(bytes))
    const disk = new DiskMeter(directory)
    const measured = async (): Promise<DiskUsage> => {
      const usage = await disk.measure()
      assert.ok(E.isRight(usage))
      return usage.right
    }
    const { storeBytes, availableBytes, totalBytes } = await measured()
    assert.equal(storeBytes, 123)
    assert.ok(availableBytes > 0 && availableBytes <= totalBytes)
    writeFileSync(join(directory, 'store.db', '3.log'), Buffer.alloc(1000))
    // The meter does not know yet that the store has changed.
    assert.equal((await measured()).storeBytes, 123)
    disk.storeChanged()
    assert.equal((await measured()).storeBytes, 1123)
  })

  it('reports why a directory cannot be measured', async () => {
    const usage = await new DiskMeter(join(directory, 'nowhere')).measure()
    assert.ok(E.isLeft(usage) && /ENOENT/.test(usage.left))
  })
})
