/**
 * The lock of a vault in a bucket: an object that contains the vault's name and a per-process token. The lock needs neither clocks nor
 * conditional writes. A process with a different name is refused. A process with the same name is treated as a restart, and fences the
 * earlier process, which reads the lock before each change. A write that is already in flight affects only the earlier process's chain.
 */
import { randomUUID } from 'node:crypto'
import { text as readText } from 'node:stream/consumers'
import type { StorageBackend } from './storage.ts'

const LOCK_OBJECT = '.lock'

export class LockedError extends Error {}

export const withLockObject = (storage: StorageBackend, name: string): StorageBackend => {
  const lockText = `${name}\n${randomUUID()}\n`
  let wasTaken = false
  const read = (): Promise<string> => readText(storage.read(LOCK_OBJECT))
  const find = async (): Promise<string | undefined> =>
    (await storage.list(LOCK_OBJECT)).includes(LOCK_OBJECT) ? read() : undefined
  const ensureLock = async (): Promise<void> => {
    let text = await (wasTaken ? read().catch(find) : find())
    if (text === undefined || (!wasTaken && text.startsWith(`${name}\n`))) {
      await storage.write(LOCK_OBJECT, Buffer.from(lockText))
      wasTaken = true
      text = await read()
    }
    if (text !== lockText)
      throw new LockedError(
        `another vault writes to this location, with the name ${text.split('\n', 1).join()}: give each vault its own path. ` +
          `If the other vault has stopped, start this vault with the same --name, or delete the object ${LOCK_OBJECT}`,
      )
  }
  return {
    ...storage,
    claim: ensureLock,
    write: (object, bytes) => ensureLock().then(() => storage.write(object, bytes)),
    remove: (object) => ensureLock().then(() => storage.remove(object)),
    abortUploads: (start) => ensureLock().then(() => storage.abortUploads?.(start)),
  }
}
