/**
 * The first auth version of a new cluster: rotating keys, the keys of the mkfs keyring, the admin and
 * bootstrap keys, and the first global ids.
 *
 * Source: ceph src/mon/AuthMonitor.cc create_initial, _generate_bootstrap_keys, import_keyring.
 */
import { expectDefined } from '#base/assert.ts'
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { ENTITY_TYPE, type EntityName, entityNameKey } from '../codec/type/entity-name.ts'
import type { Utime } from '../codec/type/utime.ts'
import type { AuthChange } from './auth-incremental.ts'
import { generateKey } from './crypto-key.ts'
import { capsMapOf, type KeyEntry, type KeyMap, keyMapOf } from './entity-auth.ts'
import { MIN_GLOBAL_ID } from './global-id.ts'
import { rotateServices } from './key-server.ts'
import { addEntity, entriesInOrder } from './key-server-data.ts'
import type { AuthOptions } from './options.ts'

const ADMIN_CAPS = { mon: 'allow *', osd: 'allow *', mds: 'allow *', mgr: 'allow *' }
const BOOTSTRAP_ROLES: readonly string[] = ['osd', 'rgw', 'mds', 'mgr', 'rbd', 'rbd-mirror']

const STANDARD_CLIENTS: readonly (readonly [id: string, caps: Readonly<Record<string, string>>])[] = [
  ['admin', ADMIN_CAPS],
  ...BOOTSTRAP_ROLES.map(
    (role) => [`bootstrap-${role}`, { mon: `allow profile bootstrap-${role}` }] as const,
  ),
]

const clientName = (id: string): EntityName => ({ type: ENTITY_TYPE.client, id })

/** Creates the entries for `client.admin` and the bootstrap clients, with new keys. */
const standardEntries = (now: Utime, entropy: Buffer, keyType: number): readonly KeyEntry[] =>
  STANDARD_CLIENTS.map(([id, caps]) => ({
    name: clientName(id),
    auth: { key: generateKey(entropy, `key of client.${id}`, now, keyType), caps: capsMapOf(caps) },
  }))

/**
 * Returns the changes of auth version 1. `keyring` is the mkfs keyring, undefined when no auth method needs keys. `keyType` is the type
 * of the new keys for standard entities that the keyring lacks.
 *
 * Result: entities in name order; an entity without capabilities is left out.
 * Differs (safe): when a new cluster imports the keyring given to `--mkfs`, an entity without capabilities is skipped and the others are
 * imported. Ceph also loses all entities after the skipped one.
 */
export const initialChanges = (
  keyring: KeyMap | undefined,
  options: AuthOptions,
  now: Utime,
  entropy: Buffer,
  keyType: number = CRYPTO_TYPE.aes,
): readonly AuthChange[] => {
  const rotating = expectDefined(rotateServices(new Map(), options, now, entropy), 'new rotating keys')
  const standard = keyMapOf(standardEntries(now, entropy, keyType))
  const entries = keyring === undefined ? [] : entriesInOrder(new Map([...standard, ...keyring]))
  return [
    { _tag: 'Keys', change: { op: 'setRotating', rotatingVersion: 1n, rotating } },
    ...entries
      .filter(({ auth }) => auth.caps.size > 0)
      .map((entry) => ({ _tag: 'Keys' as const, change: addEntity(entry) })),
    { _tag: 'GlobalId', maxGlobalId: MIN_GLOBAL_ID },
  ]
}

/** Returns the keyring without the monitors' own key, which stays in the data directory. */
export const withoutMonKey = (keyring: KeyMap): KeyMap => {
  const monKey = entityNameKey({ type: ENTITY_TYPE.mon, id: '' })
  return new Map([...keyring].filter(([key]) => key !== monKey))
}
