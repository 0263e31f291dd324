/**
 * How this monitor authenticates to the daemons that it connects to: to peer monitors by the key that all monitors share, to
 * a manager by a ticket that it issues itself, as it does for any client.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::get_authorizer.
 */
import {
  authorizerNoneClient,
  monAuthorizerClient,
  serviceAuthorizerClient,
} from '#ceph/auth/cephx/client.ts'
import { AUTH_METHOD, type AuthClient } from '#ceph/auth/contract.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { entropyU64 } from '#ceph/auth/entropy.ts'
import { MON_ENTITY, monKeyOf } from '#ceph/auth/key-server.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { Stamp } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { authOptions } from '#service/auth/auth-options.ts'

/**
 * Creates the authorizer for an outgoing connection. Returns undefined for peer types other than mon and mgr, and if the key is missing.
 */
export const ownAuthorizer = (
  { config, services, monmap, phase }: MonitorState,
  peerType: number,
  event: Pick<Stamp, 'now' | 'entropy'>,
): AuthClient | undefined => {
  const { keyring } = config
  const auth = authOptions(config.options, monmap.ciphers)
  if (peerType !== ENTITY_TYPE.mon && peerType !== ENTITY_TYPE.mgr) return undefined
  if (auth.clusterMethods[0] === AUTH_METHOD.none)
    return authorizerNoneClient(MON_ENTITY, 0n, auth.monClusterModes)
  const keys = { data: services.auth.keys, keyring }
  if (peerType === ENTITY_TYPE.mgr) return serviceAuthorizerClient(keys, auth, peerType, event)
  const isInQuorum = phase === 'leader' || phase === 'peon'
  // A monitor that was down during a key rotation can have the new key only in its keyring file. It cannot know which key its peers accept,
  // so it picks one at random for each attempt.
  const usesKeyringFile = !isInQuorum && entropyU64(event.entropy, 'which mon key') % 2n === 0n
  const key = (usesKeyringFile ? entryOf(keyring, MON_ENTITY)?.key : undefined) ?? monKeyOf(keys, auth)
  return key === undefined
    ? undefined
    : monAuthorizerClient(key, auth.monClusterModes, auth.serviceTicketTtlSeconds, event)
}
