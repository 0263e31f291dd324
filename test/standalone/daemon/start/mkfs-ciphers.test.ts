import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { keyMapOf } from '#ceph/auth/entity-auth.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { Options } from '#ceph/config/options.ts'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import { releaseOfCluster } from '#ceph/map/release.ts'
import { withCiphersForKeys } from '#daemon/start/mkfs-ciphers.ts'
import { ENTRIES, entropyFor } from '#test/standalone/ceph/auth/cluster.ts'

const { aes, aes256k } = CRYPTO_TYPE
const IDENTITY = { cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1, home: '/' }

/** The release and the allowed key types of the cluster, or the refusal. `types` are those of `mon.` and `client.admin`. */
const outcome = (types: readonly [number, number], settings: Record<string, string> = {}, epoch = 0) => {
  const keyring = keyMapOf(
    [ENTRIES.MON, ENTRIES.ADMIN].map(({ name, auth }, i) => ({
      name,
      auth: { ...auth, key: generateKey(entropyFor('mkfs'), name.id, UTIME_ZERO, types[i]) },
    })),
  )
  const { options } = Options.of(IDENTITY).withAll('override', Object.entries(settings))
  const map = withCiphersForKeys({ ...EMPTY_MON_MAP, epoch }, keyring, options, () => undefined)
  return E.isLeft(map)
    ? map.left
    : [releaseOfCluster(map.right, options), ...(map.right.ciphers?.allowed ?? [])].join()
}

describe('the first monmap of --mkfs', () => {
  it('allows every key of the keyring, in the oldest release that can', () => {
    assert.equal(outcome([aes, aes]), '16')
    assert.equal(outcome([aes256k, aes256k]), `19,${aes256k}`)
    assert.equal(outcome([aes, aes256k]), `19,${aes},${aes256k}`)
    assert.equal(outcome([aes256k, aes], { monclave_release: 'tentacle' }), `20,${aes},${aes256k}`)
  })

  it('is refused if the chosen release lacks the type of a key', () => {
    assert.match(
      outcome([aes, aes256k], { monclave_release: 'reef' }),
      /reef does not support.*--key-type aes/,
    )
    const image = { monclave_ceph_version: 'ceph version 19.2.3 (0) squid (stable)' }
    assert.match(outcome([aes256k, aes256k], image), /Ceph 19\.2\.3 does not support/)
  })

  it('is not changed if it comes from a running cluster', () => {
    assert.equal(outcome([aes, aes256k], {}, 3), '16')
  })
})
