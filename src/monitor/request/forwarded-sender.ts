/**
 * Who sent a forwarded request. The peon passes on the name of the sender's key and its capabilities for monitors, but a peon of
 * Ceph leaves out the name when it sends a request again after an election. The name then stays unknown. The candidates for it are
 * the keys with exactly these capabilities.
 *
 * An OSD repeats most of its messages only in its next session, so they cannot be dropped. Such a sender counts as the OSD that it
 * claims to be if that OSD's key is a candidate.
 *
 * Limits: CANDIDATES_MAX candidates, and COPIES_BYTES_MAX for one copy of the request for each of them; see once.ts.
 * Source: ceph src/mon/Monitor.cc Monitor::resend_routed_requests.
 */
import type { MonCap } from '../../auth/cap/mon-cap.ts'
import { AUTH_METHOD } from '../../auth/contract.ts'
import { capsText, type EntityAuth, type KeyMap } from '../../auth/entity-auth.ts'
import { authOf, type KeyServer, MON_ENTITY } from '../../auth/key-server.ts'
import { memoize } from '../../base/memo.ts'
import { ENTITY_TYPE, type EntityName, entityNameKey } from '../../codec/type/entity-name.ts'
import type { MForward } from '../../message/forward.ts'
import { authOptions } from '../../service/auth/auth-options.ts'
import { claimOf, identified, NO_NAME, type Sender, senderOf, type Session } from '../../service/sender.ts'
import type { MonitorState } from '../state.ts'

const CANDIDATES_MAX = 64
const COPIES_BYTES_MAX = 1 << 20

export const forwardedSender = (
  state: MonitorState,
  m: MForward,
  globalId: bigint,
  caps: MonCap,
): Pick<Session, 'sender' | 'claimed' | 'identity'> => {
  const claimed = { type: m.clientType, num: m.embedded.src.num }
  const login = { globalId, globalIdStatus: 'NONE', caps } as const
  if (m.entityName.type !== NO_NAME.type) return identified(claimed, { entityName: m.entityName, ...login })
  // A peon forwards no request of another monitor, so this one is its own.
  if (claimed.type === ENTITY_TYPE.mon) return identified(claimed, { entityName: MON_ENTITY, ...login })
  const nameless = (sender: Sender, candidates: readonly EntityName[]) => ({
    sender,
    claimed: claimOf(claimed),
    identity: { entityName: undefined, candidates, ...login },
  })
  const keys = { data: state.services.auth.keys, keyring: state.config.keyring }
  const osd = { type: ENTITY_TYPE.osd, id: claimed.num.toString() }
  if (
    claimed.type === ENTITY_TYPE.osd &&
    (monCapsOf(authOf(keys, osd)) === m.clientCaps || needsNoKeys(state))
  )
    return nameless(senderOf(claimed, osd), [osd])
  return nameless({ kind: claimed.type === ENTITY_TYPE.client ? 'client' : 'unknown' }, candidatesOf(keys, m))
}

const needsNoKeys = ({ config }: MonitorState): boolean =>
  authOptions(config.options, undefined).clusterMethods.includes(AUTH_METHOD.none)

const monCapsOf = (auth: EntityAuth | undefined): string | undefined => {
  const caps = auth?.caps.get('mon')
  return caps === undefined ? undefined : capsText(caps)
}

const namesByCaps = memoize((keys: KeyMap) => {
  const names = new Map<string | undefined, EntityName[]>()
  for (const { name, auth } of keys.values()) {
    const caps = monCapsOf(auth)
    const same = names.get(caps)
    if (same === undefined) names.set(caps, [name])
    else same.push(name)
  }
  return names
})

const candidatesOf = (
  { data, keyring }: KeyServer,
  { clientCaps, embedded }: MForward,
): readonly EntityName[] => {
  const committed = namesByCaps(data.secrets).get(clientCaps) ?? []
  const local = (namesByCaps(keyring).get(clientCaps) ?? []).filter(
    (name) => !data.secrets.has(entityNameKey(name)),
  )
  const count = committed.length + local.length
  const bytes = embedded.message.front.length + embedded.message.data.length
  return count > CANDIDATES_MAX || count * bytes > COPIES_BYTES_MAX ? [] : [...committed, ...local]
}
