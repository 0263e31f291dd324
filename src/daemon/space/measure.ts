/** Measures the file system of an open store. */
import * as E from 'fp-ts/lib/Either.js'
import { promises as fs } from 'node:fs'
import { join } from 'node:path'
import { unlessMissing } from '#io/os/system-error.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { STORE } from '../store/new-store.ts'
import type { Space } from './plan.ts'

/** The unit of `st_blocks`. Source: stat(2). */
export const BLOCK_BYTES = 512

/** Returns undefined if the store has been closed. Rejects if the data directory cannot be read. */
export const measureSpace = async (monData: string, kv: Kv): Promise<Space | undefined> => {
  const store = join(monData, STORE)
  const files = await Promise.all(
    (await fs.readdir(store)).map(async (name) => {
      const { size = 0, blocks = 0 } = (await unlessMissing(fs.stat(join(store, name)))) ?? {}
      const isTable = name.endsWith('.sst')
      // RocksDB allocates the blocks of a table file before it writes them.
      return { isTable, bytes: isTable ? Math.max(size, blocks * BLOCK_BYTES) : size }
    }),
  )
  const [liveBytes, { blocks, bavail, bsize }] = await Promise.all([kv.liveTableBytes(), fs.statfs(monData)])
  if (E.isLeft(liveBytes)) return undefined
  const bytesOf = (isTable: boolean): number =>
    files.reduce((sum, file) => sum + (file.isTable === isTable ? file.bytes : 0), 0)
  return {
    totalBytes: blocks * bsize,
    availableBytes: bavail * bsize,
    storeBytes: liveBytes.right + bytesOf(false),
    transientBytes: Math.max(0, bytesOf(true) - liveBytes.right),
  }
}
