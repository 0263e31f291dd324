/**
 * Narrows the capabilities in a store that `ceph-monstore-tool rebuild` has created. `ceph-objectstore-tool` gives each OSD the monitor
 * capability `allow rwx`, with which the OSD can read every key, and relies on the first monitor to narrow that capability.
 *
 * Ceph recognizes such a store by the missing auth/format_version. We recognize it by its max_global_id of 0 instead: the first
 * commit of any monitor sets that value, and it is available without reading the store.
 * Source: ceph src/mon/AuthMonitor.cc upgrade_format, _upgrade_format_to_dumpling. 16.2.15 and 20.2.4 make none of the later
 *         upgrades on a rebuilt store: they add neither bootstrap keys nor manager capabilities.
 */
import type { Work } from '#base/work.ts'
import { capsBytes, capsText, type KeyEntry } from '#ceph/auth/entity-auth.ts'
import { addEntity, type KeyServerIncremental } from '#ceph/auth/key-server-data.ts'
import { ENTITY_TYPE, entityTypeName } from '#ceph/codec/type/entity-name.ts'
import type { Context } from '../contract.ts'
import { type AuthPending, withChanges, withKeyChanges } from './state.ts'

const BOOTSTRAP_IDS: readonly string[] = ['bootstrap-osd', 'bootstrap-mds']

/** Returns the profile that replaces an entity's monitor capability; undefined if the capability is kept. */
const profileOf = ({ name: { type, id }, auth }: KeyEntry): string | undefined => {
  const cap = auth.caps.get('mon')
  if (cap === undefined) return undefined
  if (type === ENTITY_TYPE.client) return BOOTSTRAP_IDS.includes(id) ? id : undefined
  const isDaemon = type === ENTITY_TYPE.osd || type === ENTITY_TYPE.mds
  return isDaemon && capsText(cap) === 'allow rwx' ? entityTypeName(type) : undefined
}

/**
 * Prepends the changes that narrow capabilities to `pending` in the first proposal on a rebuilt store; otherwise returns `pending` as is.
 */
export function* withNarrowedCaps({ services }: Context, pending: AuthPending): Work<AuthPending> {
  const { secrets } = services.auth.keys
  if (services.auth.maxGlobalId > 0n || secrets.size === 0) return pending
  const narrowed: KeyServerIncremental[] = []
  for (const { name, auth } of secrets.values()) {
    yield 1
    const profile = profileOf({ name, auth })
    if (profile === undefined) continue
    const caps = new Map(auth.caps).set('mon', capsBytes(`allow profile ${profile}`))
    narrowed.push(addEntity({ name, auth: { ...auth, caps } }))
  }
  return withChanges(withKeyChanges({ changes: [] }, narrowed), pending.changes)
}
