/** Pool names in command arguments. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { ERRNO } from '#ceph/errno.ts'
import { type OsdMap, poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { done, failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'

export interface NamedPool {
  readonly id: bigint
  readonly name: string
  readonly pool: Pool
}

/**
 * The reply to a client that gives a pool a name reserved for managers, such as `.mgr`. Managers set `isConfirmed`. As in Ceph, the
 * reply is not an error.
 */
export const checkReservedName = (
  release: number,
  name: string,
  isConfirmed = false,
): CommandReply | undefined =>
  release >= SINCE.reservedPoolNames && name.startsWith('.') && !isConfirmed
    ? done('pool names beginning with . are not allowed')
    : undefined

/** Returns the pool called `name`, or an ENOENT reply. */
export const lookUpPool = (map: OsdMap, name: string): E.Either<CommandReply, NamedPool> => {
  const id = poolIdOfName(map, name)
  return id === undefined
    ? E.left(failed(ERRNO.ENOENT, `unrecognized pool '${name}'`))
    : E.right({ id, name, pool: expectDefined(map.pools.get(id), `pool ${id}`) })
}
