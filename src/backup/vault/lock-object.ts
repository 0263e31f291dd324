/**
 * The lock of a vault in a bucket: an object with the name of the vault and a token of its process. It needs neither clocks nor
 * conditional writes. A vault of another name is refused. A vault of the same name is treated as a restart, and fences the earlier
 * process, which reads the lock before each change. A write that is under way then goes to that process's own chain.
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
        `another vault writes to this place, with the name ${text.split('\n', 1).join()}: give each a path of its own. ` +
          `If that one has ended, start this one with its --name, or delete the object ${LOCK}`,
      )
  }
  return {
    ...place,
    // If the server is unreachable, the first write tries again and reports it.
    claim: () =>
      hold().catch((error: unknown) => {
        if (error instanceof LockedError) throw error
      }),
    write: (object, bytes) => hold().then(() => place.write(object, bytes)),
    remove: (object) => hold().then(() => place.remove(object)),
    abortUploads: (start) => hold().then(() => place.abortUploads?.(start)),
  }
}
