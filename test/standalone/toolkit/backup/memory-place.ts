import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { StorageBackend } from '#toolkit/backup/vault/storage.ts'

/** A vault's place that keeps its objects in `objects`. */
export const memoryPlace = (objects: Map<string, Buffer>): StorageBackend => ({
  list: (start) => Promise.resolve([...objects.keys()].filter((name) => name.startsWith(start))),
  read: (name) => Readable.from(objects.get(name) ?? []),
  write: async (name, bytes) =>
    void objects.set(name, bytes instanceof Uint8Array ? Buffer.from(bytes) : await buffer(bytes)),
  remove: (name) => Promise.resolve(void objects.delete(name)),
})
