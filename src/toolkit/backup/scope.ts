/**
 * The open stores and temporary directories of one command. The directories contain keys, so they are also removed when a signal terminates
 * the command.
 */
import { closeSync, rmSync } from 'node:fs'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { tryLock } from '#daemon/backup/files.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import type { OpenOptions } from '#io/rocksdb/rocks-open.ts'
import { getOrThrow } from './errors.ts'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export interface Scope {
  readonly open: (store: string, options?: Partial<OpenOptions>) => Promise<Kv>
  /** Registers the directory for removal at the end of the scope, and returns it. */
  readonly temporary: (directory: string) => string
  /** Locks the file until the end of the scope. Returns false if another process holds the lock. */
  readonly lock: (file: string) => boolean
}

export const inScope = async <A>(work: (scope: Scope) => Promise<A>): Promise<A> => {
  const stores: Kv[] = []
  const directories: string[] = []
  const locks: number[] = []
  const cleanUp = (signal?: NodeJS.Signals): void => {
    // The removal is retried because a background thread may still be creating files.
    for (const path of directories) rmSync(path, { recursive: true, force: true, maxRetries: 5 })
    for (const file of locks) closeSync(file)
    for (const signalName of SIGNALS) process.off(signalName, cleanUp)
    if (signal !== undefined) process.kill(process.pid, signal)
  }
  for (const signalName of SIGNALS) process.on(signalName, cleanUp)
  try {
    return await work({
      open: async (store, options) => {
        const kv = getOrThrow(
          await openKv(store, { create: false, readOnly: true, ...options })(),
          describeStoreError,
        )
        stores.push(kv)
        return kv
      },
      temporary: (directory) => {
        directories.push(directory)
        return directory
      },
      lock: (path) => {
        const file = tryLock(path)
        if (file !== undefined) locks.push(file)
        return file !== undefined
      },
    })
  } finally {
    for (const kv of stores) await kv.close()
    cleanUp()
  }
}
