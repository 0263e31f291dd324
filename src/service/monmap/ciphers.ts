/** The cluster's cephx cipher policy. */
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { type CipherPolicy, NEW_CIPHERS, UPGRADED_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { configuredInfoOf } from '#ceph/map/release.ts'
import type { Context } from '../contract.ts'

/**
 * The error text of commands that need a cipher policy, when the monmap has none. Source: ceph src/mon/MonmapMonitor.cc prepare_command
 * (20).
 */
export const NO_CIPHERS =
  'all monitors must support FEATURE_CEPHX_AUTH_AES256K to use AES256KRB5' +
  "; see 'ceph mon set-min-release tentacle' or 'ceph mon feature set cephx_auth_aes256k'"

/** What a confirmation says if the monmap gains a cipher policy; see auth/cipher-health.ts. */
export const NEW_POLICY_NOTICE =
  'All keys stay valid, but health is HEALTH_ERR (AUTH_INSECURE_SERVICE_KEY_TYPE, AUTH_INSECURE_SERVICE_TICKETS) ' +
  'until all daemons are upgraded and have keys of type aes256k; see docs/keys.md.'

/**
 * Returns the monmap's cipher policy; undefined if monitors older than 20.2.4 and 19.2.6 may be members. In a new cluster of those versions,
 * the first monmap may lack the policy; then the result is the default policy that allows the type of the `mon.` key.
 */
export const ciphersOf = ({ monmap, release, monKeyring, options }: Context): CipherPolicy | undefined => {
  if (monmap.ciphers !== undefined || monmap.epoch > 0) return monmap.ciphers
  if ((configuredInfoOf(release, options).monFeatures & MON_FEATURE.cephxAes256k) === 0n) return undefined
  const type = entryOf(monKeyring, MON_ENTITY)?.key.type
  return type === CRYPTO_TYPE.aes ? UPGRADED_CIPHERS : NEW_CIPHERS
}
