/** Checks which pools an OSD capability grants write access to. Monitors use no other part of an OSD capability. */
import * as E from 'fp-ts/lib/Either.js'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { networkContains } from './cap-network.ts'
import { parseOsdCap } from './osd-cap-grammar.ts'

/**
 * Returns whether `cap` allows its owner to write to `pool` from `address`. An undefined `pool` means all pools.
 * With `acceptsPartialGrant`, a grant for some objects of every pool counts too.
 *
 * Source: ceph src/mon/OSDMonitor.cc is_osd_writable.
 */
export const mayWritePool = (
  cap: string,
  pool: string | undefined,
  address: EntityAddr,
  acceptsPartialGrant = false,
): boolean => {
  const grants = parseOsdCap(cap)
  return (
    E.isRight(grants) &&
    grants.right.some(
      ({ writes, match, network }) =>
        writes &&
        (match.isAll ||
          (pool !== undefined &&
            (match.pool === undefined
              ? acceptsPartialGrant && match.isTagged !== true
              : match.pool === pool))) &&
        (network === undefined || networkContains(network, address)),
    )
  )
}
