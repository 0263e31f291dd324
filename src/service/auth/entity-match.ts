/**
 * Compares an existing entity with the key and capabilities that a command requests.
 *
 * Source: ceph src/mon/AuthMonitor.cc exists_and_matches_entity.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { type CryptoKey, sameKey } from '#ceph/auth/crypto-key.ts'
import type { CapsMap, EntityAuth } from '#ceph/auth/entity-auth.ts'
import { type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { done, failed } from '../command/reply.ts'
import type { CommandReply } from '../contract.ts'

export interface RequestedEntity {
  /** Undefined if any key is acceptable. */
  readonly key: CryptoKey | undefined
  readonly caps: CapsMap
}

/** Returns success without text if `existing` matches the request, otherwise an error that describes the difference. */
export const matchExisting = (
  name: EntityName,
  existing: EntityAuth,
  { key, caps }: RequestedEntity,
): CommandReply => {
  const entity = `entity ${printEntityName(name)}`
  if (key !== undefined && !sameKey(key, existing.key))
    return failed(ERRNO.EEXIST, `${entity} exists but key does not match`)
  if (caps.size !== existing.caps.size) return failed(ERRNO.EINVAL, `${entity} exists but caps do not match`)
  const mismatchedService = differingCap(existing.caps, caps)
  return mismatchedService === undefined
    ? done()
    : failed(ERRNO.EINVAL, `${entity} exists but cap ${mismatchedService} does not match`)
}

/** Returns the first service, in name order, whose requested capability differs from the existing capability. */
export const differingCap = (existing: CapsMap, requested: CapsMap): string | undefined =>
  sortedEntries(requested, byBytes).find(
    ([service, bytes]) => existing.get(service)?.equals(bytes) !== true,
  )?.[0]
