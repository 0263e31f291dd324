/** The keys of a simulated cluster, and the store that `ceph-mon --mkfs` creates with them. */
import { expectDefined } from '#base/assert.ts'
import { type CryptoKey, generateKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, entryOf, type KeyEntry, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { parseKeyring, printKeyring } from '#ceph/auth/keyring.ts'
import { ENTITY_TYPE, type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { identityOps, seedMonMapOps } from '#daemon/store/new-store.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'

export const ADMIN: EntityName = { type: ENTITY_TYPE.client, id: 'admin' }
export const OSD: EntityName = { type: ENTITY_TYPE.osd, id: '0' }

const entry = (name: EntityName, mon: string): KeyEntry => ({
  name,
  auth: { key: generateKey(Buffer.alloc(32), printEntityName(name), UTIME_ZERO), caps: capsMapOf({ mon }) },
})

/** The keyring of each monitor's data directory. */
export const MON_KEYRING = keyMapOf([entry(MON_ENTITY, 'allow *')])

const FIRST_KEYS = printKeyring(keyMapOf([entry(ADMIN, 'allow *'), entry(OSD, 'allow profile osd')]))

export const mkfs = (monmap: MonMap): StoreView =>
  StoreView.empty.apply(
    transactionOf([
      ...identityOps(monmap.fsid),
      ...seedMonMapOps(monmap),
      put('mkfs', 'keyring', Buffer.from(FIRST_KEYS)),
    ]),
  )

/** The key that `--mkfs` has put into this store. */
export const firstKeyOf = (store: StoreView, name: EntityName): CryptoKey => {
  const keyring = getOrThrow(
    parseKeyring(expectDefined(store.get('mkfs', 'keyring'), 'a keyring')),
    JSON.stringify,
  )
  return expectDefined(entryOf(keyring, name), `a key of ${printEntityName(name)}`).key
}
