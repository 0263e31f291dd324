/**
 * An OSD's secrets: its cephx key and, for an encrypted OSD, the lockbox cephx key and the dm-crypt key.
 *
 * Source: ceph src/mon/AuthMonitor.cc AuthMonitor::validate_osd_new, do_osd_new, validate_osd_destroy, do_osd_destroy;
 *         src/mon/KVMonitor.cc KVMonitor::validate_osd_new, do_osd_destroy.
 */
import * as E from 'fp-ts/lib/Either.js'
import { textOf, wireBytes } from '#base/text.ts'
import { type AuthChange } from '#ceph/auth/auth-incremental.ts'
import { capsMapOf, type CapsMap, entryOf, type KeyEntry } from '#ceph/auth/entity-auth.ts'
import { addEntity, deleteEntity } from '#ceph/auth/key-server-data.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { matchExisting } from '#service/auth/entity-match.ts'
import { parseClientKey } from '#service/auth/given-key.ts'
import { withChanges as withAuthChanges } from '#service/auth/state.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, ServicePendings, Context } from '#service/contract.ts'
import { KV_PREFIX, withChanges as withKvChanges } from '#service/kv/state.ts'
import { restoreMarkersOf } from '../restored.ts'
import type { OsdParams } from './osd-params.ts'

/** The secrets in the input of `osd new -i`. */
interface OsdSecrets {
  readonly osdKey: string
  readonly lockbox: { readonly key: string; readonly diskKey: string } | undefined
}

/** The secrets among the parameters; undefined when there are none. */
export const parseOsdSecrets = (params: OsdParams): E.Either<CommandReply, OsdSecrets | undefined> => {
  const { cephx_secret: osdKey, cephx_lockbox_secret: key, dmcrypt_key: diskKey } = params
  if (osdKey === undefined && key === undefined && diskKey === undefined) return E.right(undefined)
  if (osdKey === undefined) return E.left(failed(ERRNO.EINVAL, 'requires a cephx secret.'))
  if ((key === undefined) !== (diskKey === undefined))
    return E.left(failed(ERRNO.EINVAL, 'requires both a cephx lockbox secret and a dm-crypt key.'))
  const lockbox = key === undefined || diskKey === undefined ? undefined : { key, diskKey }
  return E.right({ osdKey, lockbox })
}

const osdName = (id: number): EntityName => ({ type: ENTITY_TYPE.osd, id: id.toString() })
const lockboxName = (uuid: string): EntityName => ({
  type: ENTITY_TYPE.client,
  id: `osd-lockbox.${uuid}`,
})
const diskKeyName = (uuid: string): string => `dm-crypt/osd/${uuid}/luks`

const OSD_CAPS = capsMapOf({ osd: 'allow *', mon: 'allow profile osd', mgr: 'allow profile osd' })
const lockboxCaps = (uuid: string): CapsMap =>
  capsMapOf({ mon: `allow command "config-key get" with key="dm-crypt/osd/${uuid}/luks"` })

const createKeyEntry = (
  context: Context,
  name: EntityName,
  secret: string,
  caps: CapsMap,
): KeyEntry | undefined => {
  const key = parseClientKey(context, secret)
  return key === undefined ? undefined : { name, auth: { key, caps } }
}

/** The pending changes that add an OSD's keys. `isNew` is false when all keys already exist with the same values. */
interface SecretChange {
  readonly isNew: boolean
  readonly pendings: Pick<ServicePendings, 'auth' | 'kv'>
}

/** Adds the keys of a new OSD, or returns the error reply. */
export const addOsdSecrets = (
  context: Context,
  pendings: ServicePendings,
  id: number,
  uuid: string,
  { osdKey, lockbox }: OsdSecrets,
): E.Either<CommandReply, SecretChange> => {
  const osdEntry = createKeyEntry(context, osdName(id), osdKey, OSD_CAPS)
  if (osdEntry === undefined) return E.left(failed(ERRNO.EINVAL, 'invalid cephx secret.'))
  const lockboxEntry =
    lockbox === undefined
      ? undefined
      : createKeyEntry(context, lockboxName(uuid), lockbox.key, lockboxCaps(uuid))
  if (lockbox !== undefined && lockboxEntry === undefined)
    return E.left(failed(ERRNO.EINVAL, 'invalid cephx lockbox secret.'))
  const entries = lockboxEntry === undefined ? [osdEntry] : [osdEntry, lockboxEntry]
  const conflict = entries.map((entry) => conflictReply(context, entry)).find((reply) => reply !== undefined)
  if (conflict !== undefined) return E.left(conflict)
  const storedDiskKey = context.store.get(KV_PREFIX, diskKeyName(uuid))
  if (lockbox !== undefined && storedDiskKey !== undefined && textOf(storedDiskKey) !== lockbox.diskKey)
    return E.left(failed(ERRNO.EEXIST, 'dm-crypt key already exists and does not match'))
  const missingEntries = entries.filter(
    ({ name }) => entryOf(context.services.auth.keys.secrets, name) === undefined,
  )
  const changes: readonly AuthChange[] = missingEntries.map((entry) => ({
    _tag: 'Keys',
    change: addEntity(entry),
  }))
  return E.right({
    isNew: missingEntries.length > 0 || (lockbox !== undefined && storedDiskKey === undefined),
    pendings: {
      auth: withAuthChanges(pendings.auth, changes),
      kv:
        lockbox === undefined
          ? pendings.kv
          : withKvChanges(pendings.kv, [[diskKeyName(uuid), wireBytes(lockbox.diskKey)]]),
    },
  })
}

const conflictReply = (context: Context, { name, auth }: KeyEntry): CommandReply | undefined => {
  const existing = entryOf(context.services.auth.keys.secrets, name)
  const match = existing === undefined ? undefined : matchExisting(name, existing, auth)
  return match !== undefined && match.code < 0 ? match : undefined
}

/** Removes all keys of the OSD, and the marker config-keys that a restore has left for it. */
export const removeOsdSecrets = (
  context: Context,
  pendings: ServicePendings,
  id: number,
  uuid: string,
): Pick<ServicePendings, 'auth' | 'kv'> => {
  const names = [osdName(id), lockboxName(uuid)].filter(
    (name) => entryOf(context.services.auth.keys.secrets, name) !== undefined,
  )
  const changes: readonly AuthChange[] = names.map((name) => ({ _tag: 'Keys', change: deleteEntity(name) }))
  const keys = [`dm-crypt/osd/${uuid}/`, `daemon-private/osd.${id}/`].flatMap((start) => [
    ...context.store.keys(KV_PREFIX, start),
  ])
  return {
    auth: withAuthChanges(pendings.auth, changes),
    kv: withKvChanges(
      pendings.kv,
      [...keys, ...restoreMarkersOf(context, id)].map((key) => [key, undefined] as const),
    ),
  }
}
