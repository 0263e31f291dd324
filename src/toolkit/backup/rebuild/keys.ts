/** The keys of a rebuilt cluster, from the keyrings of the OSDs and those of `--keyring`. */
import { sameKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, capsText, type KeyEntry, type KeyMap, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { shellQuote } from '#base/shell-quote.ts'
import { ENTITY_TYPE, entityNameKey, entityTypeName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { readKeyring } from '#daemon/conf/keyring-file.ts'
import { getOrThrow } from '../errors.ts'
import type { StoppedOsd } from '../osd/read.ts'
import { keylessOsdRows } from '../preflight.ts'
import { type Row, shortList } from '../text.ts'

/** Source: ceph src/pybind/mgr/cephadm/services/cephadmservice.py MgrService, MdsService; src/mon/AuthMonitor.cc validate_osd_new. */
const DAEMON_CAPS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  mon: { mon: 'allow *' },
  osd: { mon: 'allow profile osd', mgr: 'allow profile osd', osd: 'allow *' },
  mgr: { mon: 'allow profile mgr', osd: 'allow *', mds: 'allow *' },
  mds: { mon: 'allow profile mds', mgr: 'allow profile mds', osd: 'allow rw tag cephfs *=*', mds: 'allow' },
}

type NamedKeyring = readonly [name: string, keys: KeyMap]

export const readKeyrings = (files: readonly string[]): readonly NamedKeyring[] =>
  files.map((file) => [file, getOrThrow(readKeyring(file))])

const keyringOf = ({ name, keyring }: StoppedOsd): NamedKeyring => [
  name,
  getOrThrow(parseKeyring(Buffer.from(keyring)), ({ what }) => `the keyring of ${name}: ${what}`),
]

/** A daemon gets the caps of its type for each service that its keyring does not name. A client has only those of its keyring. */
export const mergeKeys = (given: readonly NamedKeyring[], osds: readonly StoppedOsd[]): KeyMap => {
  const found = new Map<string, KeyEntry & { readonly origin: string }>()
  for (const [origin, keys] of [...osds.map(keyringOf), ...given])
    for (const [id, { name, auth }] of keys) {
      const earlier = found.get(id)
      const differs = (what: string): Error =>
        new Error(
          `${earlier?.origin} and ${origin} have different ${what} of ${printEntityName(name)}: leave out the older one`,
        )
      if (earlier !== undefined && !sameKey(earlier.auth.key, auth.key)) throw differs('keys')
      const known = [...(earlier?.auth.caps ?? [])]
      const isSame =
        known.length === auth.caps.size &&
        known.every(([service, cap]) => auth.caps.get(service)?.equals(cap))
      if (known.length > 0 && auth.caps.size > 0 && !isSame) throw differs('caps')
      if (known.length === 0) found.set(id, { name, auth, origin })
    }
  return keyMapOf(
    found.values().map(({ name, auth: { key, caps } }) => {
      const ofType = capsMapOf(DAEMON_CAPS[entityTypeName(name.type)] ?? {})
      return { name, auth: { key, caps: new Map([...ofType, ...caps]) } }
    }),
  )
}

const ADMIN = entityNameKey({ type: ENTITY_TYPE.client, id: 'admin' })

/** `monKeyring` is the file that will have the key of `mon.`. */
export const keyRows = (keys: KeyMap, osdmap: OsdMap, monKeyring: string): readonly Row[] => {
  const namesOf = (entries: readonly KeyEntry[]): string =>
    shortList(entries.map(({ name }) => printEntityName(name)))
  const others = [...keys.values()].filter(({ name }) => name.type !== ENTITY_TYPE.osd)
  const capless = others.filter(({ auth }) => auth.caps.size === 0)
  const adminCap = keys.get(ADMIN)?.auth.caps.get('mon')
  const asMonitor = `ceph -n mon. -k ${shellQuote(monKeyring)}`
  const remedy = keys.has(ADMIN)
    ? `has no full caps: ${asMonitor} auth caps client.admin mon 'allow *' osd 'allow *' mds 'allow *' mgr 'allow *'`
    : `gets a new key: ${asMonitor} auth get client.admin`
  const rows: readonly (Row | false)[] = [
    [
      'keys',
      `of ${keys.size - others.length} OSDs${others.length === 0 ? '' : `, and ${namesOf(others)}`}. Add others later with ceph auth import`,
    ],
    capless.length > 0 && [
      'no caps',
      `${namesOf(capless)}: their keyrings have none. Set them with ceph auth caps`,
    ],
    (adminCap === undefined || capsText(adminCap) !== 'allow *') && ['admin', `client.admin ${remedy}`],
  ]
  return [...rows.filter((row) => row !== false), ...keylessOsdRows(keys, osdmap)]
}
