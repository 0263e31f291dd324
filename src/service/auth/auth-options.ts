/**
 * Builds the peer authentication settings from config options and the monmap's cipher policy.
 *
 * Differs (accepts): `auth_supported` takes effect in every release. Ceph 20.2.4 no longer has that option.
 */
import { memoize } from '#base/memo.ts'
import { parseAuthMethods, parseConModes, type AuthOptions } from '#ceph/auth/options.ts'
import { CRYPTO_TYPE, parseCryptoTypes } from '#ceph/codec/type/crypto-type.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import type { CipherPolicy } from '#ceph/map/mon-map/cipher-policy.ts'
import type { Context } from '../contract.ts'
import { ciphersOf } from '../monmap/ciphers.ts'

/** A cluster whose monmap has no cipher policy predates the key type aes256k. */
const ONLY_AES: ReadonlySet<number> = new Set([CRYPTO_TYPE.aes])

/**
 * Returns the authentication methods required of one kind of peer, as text. The legacy option `auth_supported` overrides all three options.
 * Source: ceph src/auth/AuthRegistry.cc AuthRegistry::_refresh_config, src/mon/Monitor.cc Monitor::Monitor.
 */
export const requiredMethods = (
  options: OptionsView,
  name: 'auth_cluster_required' | 'auth_service_required' | 'auth_client_required',
): string => options.string('auth_supported') || options.string(name)

/** Memoized, because each login needs these settings several times. */
const configuredOptions = memoize((options: OptionsView) => ({
  clusterMethods: parseAuthMethods(requiredMethods(options, 'auth_cluster_required')),
  serviceMethods: parseAuthMethods(requiredMethods(options, 'auth_service_required')),
  clientMethods: parseAuthMethods(requiredMethods(options, 'auth_client_required')),
  monClusterModes: parseConModes(options.string('ms_mon_cluster_mode')),
  monServiceModes: parseConModes(options.string('ms_mon_service_mode')),
  monTicketTtlSeconds: options.ms('auth_mon_ticket_ttl') / 1000,
  serviceTicketTtlSeconds: options.ms('auth_service_ticket_ttl') / 1000,
  allowInsecureGlobalIdReclaim: options.bool('auth_allow_insecure_global_id_reclaim'),
  needsCephxV2: {
    cluster:
      Math.max(options.int('cephx_require_version'), options.int('cephx_cluster_require_version')) >= 2,
    service:
      Math.max(options.int('cephx_require_version'), options.int('cephx_service_require_version')) >= 2,
  },
}))

export const authOptions = (options: OptionsView, ciphers: CipherPolicy | undefined): AuthOptions => ({
  ...configuredOptions(options),
  // mon_auth_emergency_allowed_ciphers lets clients log in when the policy has locked everybody out.
  loginCiphers: emergencyCiphers(options) ?? ciphers?.allowed ?? ONLY_AES,
  serviceCipher: ciphers === undefined ? CRYPTO_TYPE.aes : keyTypeOf(ciphers.service),
  // The Ceph versions that introduced the cipher policy also made `auth rotate` work for the key of `mon.`.
  isMonKeyCommitted: ciphers !== undefined && !options.bool('monclave_use_mon_keyring'),
})

// When the policy's cipher is `none`, Ceph uses the strongest type. Source: ceph src/auth/cephx/CephxKeyServer.cc _rotate_secret.
const keyTypeOf = (cipher: number): number => (cipher === CRYPTO_TYPE.none ? CRYPTO_TYPE.aes256k : cipher)

/** The key types in mon_auth_emergency_allowed_ciphers; undefined when the option lists none. */
const emergencyCiphers = (options: OptionsView): ReadonlySet<number> | undefined => {
  const types = parseCryptoTypes(options.string('mon_auth_emergency_allowed_ciphers')).flatMap(
    (type) => type ?? [],
  )
  return types.length === 0 ? undefined : new Set(types)
}

export const authOptionsOf = (context: Context): AuthOptions =>
  authOptions(context.options, ciphersOf(context))
