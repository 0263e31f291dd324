/** The settings for authentication of peers, taken from options and from the monmap's policy for key types. */
import { parseAuthMethods, parseConModes, type AuthOptions } from '../../auth/options.ts'
import { CRYPTO_TYPE, cryptoTypesOf } from '../../codec/type/crypto-type.ts'
import type { OptionsView } from '../../config/view.ts'
import type { CipherPolicy } from '../../map/mon-map/cipher-policy.ts'
import type { Context } from '../contract.ts'
import { ciphersOf } from '../monmap/ciphers.ts'

/** A cluster whose monmap has no policy is older than keys of type aes256k. */
const ONLY_AES: ReadonlySet<number> = new Set([CRYPTO_TYPE.aes])

/**
 * The text with the methods for one kind of peer: `auth_supported`, from before each kind had its own option, replaces all three.
 * Source: ceph src/auth/AuthRegistry.cc AuthRegistry::_refresh_config, src/mon/Monitor.cc Monitor::Monitor.
 */
export const requiredMethods = (
  options: OptionsView,
  name: 'auth_cluster_required' | 'auth_service_required' | 'auth_client_required',
): string => options.string('auth_supported') || options.string(name)

export const authOptions = (options: OptionsView, ciphers: CipherPolicy | undefined): AuthOptions => ({
  clusterMethods: parseAuthMethods(requiredMethods(options, 'auth_cluster_required')),
  serviceMethods: parseAuthMethods(requiredMethods(options, 'auth_service_required')),
  clientMethods: parseAuthMethods(requiredMethods(options, 'auth_client_required')),
  monClusterModes: parseConModes(options.string('ms_mon_cluster_mode')),
  monServiceModes: parseConModes(options.string('ms_mon_service_mode')),
  monTicketTtlSeconds: options.ms('auth_mon_ticket_ttl') / 1000,
  serviceTicketTtlSeconds: options.ms('auth_service_ticket_ttl') / 1000,
  allowInsecureGlobalIdReclaim: options.bool('auth_allow_insecure_global_id_reclaim'),
  // The emergency option lets clients log in when the policy has locked everybody out.
  loginCiphers: emergencyCiphers(options) ?? ciphers?.allowed ?? ONLY_AES,
  serviceCipher: ciphers === undefined ? CRYPTO_TYPE.aes : keyTypeOf(ciphers.service),
  // The versions of Ceph that brought the policy also made `auth rotate` work for this key.
  isMonKeyCommitted: ciphers !== undefined && !options.bool('monclave_use_mon_keyring'),
})

// When the policy says `none`, Ceph uses the strongest type. Source: ceph src/auth/cephx/CephxKeyServer.cc _rotate_secret.
const keyTypeOf = (cipher: number): number => (cipher === CRYPTO_TYPE.none ? CRYPTO_TYPE.aes256k : cipher)

/** mon_auth_emergency_allowed_ciphers; undefined when it names none. */
const emergencyCiphers = (options: OptionsView): ReadonlySet<number> | undefined => {
  const types = cryptoTypesOf(options.string('mon_auth_emergency_allowed_ciphers')).flatMap(
    (type) => type ?? [],
  )
  return types.length === 0 ? undefined : new Set(types)
}

export const authOptionsOf = (context: Context): AuthOptions =>
  authOptions(context.options, ciphersOf(context))
