/**
 * The cipher policy: the cephx key types that the monitors accept and create. It is part of the monmap since 19.2.6 and 20.2.4.
 *
 * Grammar: CipherPolicy = u32 auth_epoch, i32 service, array of i32 allowed, i32 preferred
 * Source: ceph src/mon/MonMap.cc (20); recorded from 20.2.4.
 */
import { byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import type { Writer } from '#ceph/codec/writer.ts'

/** The key types that a cluster uses; each is one of CRYPTO_TYPE. */
export interface CipherPolicy {
  /** Increases when all service keys are replaced. */
  readonly authEpoch: number
  /** Type of the rotating service keys. */
  readonly service: number
  /** Types of the keys with which an entity may authenticate. */
  readonly allowed: ReadonlySet<number>
  /** Type of the keys that monitors create. */
  readonly preferred: number
}

/** The policy of a new cluster of release 20. */
export const NEW_CIPHERS: CipherPolicy = {
  authEpoch: 0,
  service: CRYPTO_TYPE.aes256k,
  allowed: new Set([CRYPTO_TYPE.aes256k]),
  preferred: CRYPTO_TYPE.aes256k,
}

/** The policy of a cluster upgraded from an older release: its keys remain valid. */
export const UPGRADED_CIPHERS: CipherPolicy = {
  authEpoch: 0,
  service: CRYPTO_TYPE.aes,
  allowed: new Set([CRYPTO_TYPE.aes, CRYPTO_TYPE.aes256k]),
  preferred: CRYPTO_TYPE.aes,
}

export const decodeCipherPolicy = (r: Reader): CipherPolicy => ({
  authEpoch: r.u32(),
  service: r.i32(),
  allowed: r.set(r.i32),
  preferred: r.i32(),
})

export const encodeCipherPolicy = (w: Writer, policy: CipherPolicy): void => {
  w.u32(policy.authEpoch)
  w.i32(policy.service)
  w.set(policy.allowed, byNumber, (out, type) => out.i32(type))
  w.i32(policy.preferred)
}
