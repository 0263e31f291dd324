/**
 * The lock of a vault in a bucket: an object that contains the vault's name and a per-process token. The lock needs neither clocks nor
 * conditional writes. A process with a different name is refused. A process with the same name is treated as a restart, and fences the
 * earlier process, which reads the lock before each change. A write that is already in flight affects only the earlier process's chain.
 */
import { randomUUID } from 'node:crypto'
import { text as readText } from 'node:stream/consumers'
import type { Place } from './place.ts'

const LOCK = '.lock'

class LockedError extends Error {}

export const withLockObject = (place: Place, name: string): Place => {
  const own = `${name}\n${randomUUID()}\n`
  let wasTaken = false
  const read = (): Promise<string> => readText(place.read(LOCK))
  const find = async (): Promise<string | undefined> =>
    (await place.list(LOCK)).includes(LOCK) ? read() : undefined
  const hold = async (): Promise<void> => {
    let text = await (wasTaken ? read().catch(find) : find())
    if (text === undefined || (!wasTaken && text.startsWith(`${name}\n`))) {
      await place.write(LOCK, Buffer.from(own))
      wasTaken = true
      text = await read()
    }
    if (text !== own)
      throw new LockedError(
        `another vault writes to this location, with the name ${text.split('\n', 1).join()}: give each vault its own path. ` +
          `If the other vault has stopped, start this vault with the same --name, or delete the object ${LOCK}`,
      )
  }
  return {
    ...place,
    // If the server is unreachable, the first write tries again and reports the error.
    claim: () =>
      hold().catch((error: unknown) => {
        if (error instanceof LockedError) throw error
      }),
    write: (object, bytes) => hold().then(() => place.write(object, bytes)),
    remove: (object) => hold().then(() => place.remove(object)),
    abortUploads: (start) => hold().then(() => place.abortUploads?.(start)),
  }
}
