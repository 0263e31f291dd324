/** A disk whose reads miss or fail. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { Disk } from '#ceph/store/disk.ts'
import { catchMiss, mustRead, type StoreMiss } from '#ceph/store/read-error.ts'
import type { StoreError } from '#ceph/store/store-error.ts'

/** `disk`, except that a read fails or misses when `faultOf` returns a fault for it. */
export const faultyDisk = (
  disk: Disk,
  faultOf: (miss: StoreMiss) => StoreError | StoreMiss | undefined,
): Disk => {
  const look = (key: string, of: StoreMiss['of']): void => {
    const fault = faultOf({ _tag: 'StoreMiss', key, of })
    if (fault !== undefined) mustRead(E.left(fault))
  }
  return {
    get: (key) => {
      look(key, 'value')
      return disk.get(key)
    },
    has: (key) => {
      look(key, 'value')
      return disk.has(key)
    },
    *entries(from) {
      look(from, 'range')
      for (const entry of disk.entries(from)) {
        yield entry
        look(entry.key, 'range')
      }
    },
  }
}

/** Reads again until nothing is missed. */
export const untilRead = <A>(read: () => A): A => {
  const found: { readonly value: A }[] = []
  while (catchMiss(() => found.push({ value: read() })) !== undefined);
  return expectDefined(found[0], 'what was read').value
}
