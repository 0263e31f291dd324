/** The cluster's cephx cipher policy. */
import { entryOf } from '../../auth/entity-auth.ts'
import { MON_ENTITY } from '../../auth/key-server.ts'
import { CRYPTO_TYPE } from '../../codec/type/crypto-type.ts'
import { RELEASE } from '../../codec/type/release.ts'
import { type CipherPolicy, NEW_CIPHERS, UPGRADED_CIPHERS } from '../../map/mon-map/cipher-policy.ts'
import type { Context } from '../contract.ts'

/**
 * The error text of commands that need a cipher policy, when the monmap has none. Source: ceph src/mon/MonmapMonitor.cc prepare_command
 * (20).
 */
export const NO_CIPHERS = 'all monitors must support FEATURE_CEPHX_AUTH_AES256K to use AES256KRB5'

/**
 * Returns the monmap's cipher policy; undefined if monitors older than 20.2.4 and 19.2.6 may be members. In a new cluster of release 20,
 * the first monmap may lack the policy; then the result is the default policy that allows the type of the `mon.` key.
 */
export const ciphersOf = ({ monmap, release, monKeyring }: Context): CipherPolicy | undefined => {
  if (monmap.ciphers !== undefined || monmap.epoch > 0 || release < RELEASE.tentacle) return monmap.ciphers
  const type = entryOf(monKeyring, MON_ENTITY)?.key.type
  return type === CRYPTO_TYPE.aes ? UPGRADED_CIPHERS : NEW_CIPHERS
}
