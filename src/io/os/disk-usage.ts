/** Measures the disk usage of the data directory. Source: ceph src/kv/RocksDBStore.cc RocksDBStore::get_estimated_size. */
import * as fs from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { DiskUsage } from '#service/health/disk.ts'

// Avoids `node:fs/promises`, whose loading adds 4 ms to every startup.
const [readdir, stat, statfs] = [promisify(fs.readdir), promisify(fs.stat), promisify(fs.statfs)]

/** Measures the store's files only after the store has changed, as an idle monitor also requests the usage every few seconds. */
export class DiskMeter {
  private readonly monData: string
  private changes = 0
  private lastMeasured: { readonly changes: number; readonly storeBytes: number } | undefined

  constructor(monData: string) {
    this.monData = monData
  }

  storeChanged(): void {
    this.changes++
  }

  /** Returns the file system's size and free space, and the store's size. Errors: why the directory cannot be read. */
  readonly measure: TE.TaskEither<string, DiskUsage> = TE.tryCatch(
    async () => {
      const { blocks, bavail, bsize } = await statfs(this.monData)
      const storeBytes = await this.storeBytes()
      return { totalBytes: blocks * bsize, availableBytes: bavail * bsize, storeBytes }
    },
    (error) => (error instanceof Error ? error.message : String(error)),
  )

  private async storeBytes(): Promise<number> {
    const { changes, lastMeasured } = this
    if (lastMeasured?.changes === changes) return lastMeasured.storeBytes
    const storeBytes = await directoryBytes(join(this.monData, 'store.db'))
    this.lastMeasured = { changes, storeBytes }
    return storeBytes
  }
}

const directoryBytes = async (directory: string): Promise<number> => {
  const names = await readdir(directory)
  const sizes = await Promise.all(names.map((name) => fileBytes(join(directory, name))))
  return sizes.reduce((sum, bytes) => sum + bytes, 0)
}

// Returns the size of a file; 0 if the store has removed the file in the meantime.
const fileBytes = async (path: string): Promise<number> => {
  try {
    return (await stat(path)).size
  } catch {
    return 0
  }
}
