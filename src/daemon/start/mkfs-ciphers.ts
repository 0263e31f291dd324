/**
 * Makes the first monmap fit the keyring of `--mkfs`. Ceph's tools create keys of type aes256k since 19.2.6 and 20.2.4, which only a
 * cluster with a cipher policy accepts. A monmap that is built from the configuration has neither a policy nor a release.
 *
 * Differs (accepts): If the keyring of `--mkfs` has keys of both types and the monmap has no cipher policy, both types are allowed. Ceph
 * allows only aes256k.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { Options } from '#ceph/config/options.ts'
import { parseVersion, pointFeaturesOfVersion } from '#ceph/map/ceph-version.ts'
import { NEW_CIPHERS, UPGRADED_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { releaseOfCluster } from '#ceph/map/release.ts'

/** The setting with which the operator has chosen a version of Ceph without aes256k; undefined if there is none. */
const olderChoice = (release: number, options: Options): string | undefined => {
  const version = parseVersion(options.string('monclave_ceph_version'))?.version
  if (version !== undefined && (pointFeaturesOfVersion(version) & MON_FEATURE.cephxAes256k) === 0n)
    return release < RELEASE.tentacle || version.startsWith('20.') ? `Ceph ${version}` : undefined
  return release < SINCE.cipherPolicy && options.levelOf('monclave_release') !== 'default'
    ? `monclave_release ${options.string('monclave_release')}`
    : undefined
}

/** Errors: why a cluster with these keys would lock their owners out, and the remedy. */
export const withCiphersForKeys = (
  monmap: MonMap,
  keyring: KeyMap | undefined,
  options: Options,
  warn: (text: string) => void,
): E.Either<string, MonMap> => {
  const types = new Set([...(keyring?.values() ?? [])].map(({ auth }) => auth.key.type))
  if (monmap.epoch > 0 || monmap.ciphers !== undefined || !types.has(CRYPTO_TYPE.aes256k))
    return E.right(monmap)
  const release = releaseOfCluster(monmap, options)
  const choice = olderChoice(release, options)
  if (choice !== undefined)
    return E.left(
      `the keyring has keys of type aes256k, which ${choice} does not support: create them with 'ceph-authtool --key-type aes', or choose a newer release`,
    )
  const ciphers = types.has(CRYPTO_TYPE.aes) ? UPGRADED_CIPHERS : NEW_CIPHERS
  if (release >= SINCE.cipherPolicy) return E.right({ ...monmap, ciphers })
  // The oldest release that fits, because a release can only rise.
  warn(
    'the keyring has keys of type aes256k, so a new cluster gets release squid; monclave_release chooses a newer one',
  )
  return E.right({ ...monmap, ciphers, minMonRelease: RELEASE.squid })
}
