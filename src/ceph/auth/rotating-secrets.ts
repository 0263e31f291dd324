/**
 * RotatingSecrets: the keys of one service. Three keys exist at a time: the previous one for tickets still in use, the
 * current one for new tickets, and the next one, which daemons fetch before it is needed.
 *
 * Grammar: ExpiringCryptoKey = u8 1, CryptoKey, utime expiration
 *          RotatingSecrets   = u8 1, map u64 id → ExpiringCryptoKey, u64 max id
 * Source:  ceph src/auth/Auth.h; src/auth/cephx/CephxKeyServer.cc _rotate_secret, get_service_secret.
 */
import { expectDefined } from '#base/assert.ts'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import type { Reader } from '../codec/reader.ts'
import { addSeconds, compareUtime, decodeUtime, encodeUtime, type Utime } from '../codec/type/utime.ts'
import type { Writer } from '../codec/writer.ts'
import { type CryptoKey, decodeCryptoKey, encodeCryptoKey } from './crypto-key.ts'

/** The number of keys per service: previous, current and next. */
export const KEY_ROTATE_NUM = 3

interface ExpiringCryptoKey {
  readonly key: CryptoKey
  readonly expiration: Utime
}

export interface RotatingSecrets {
  readonly secrets: ReadonlyMap<bigint, ExpiringCryptoKey>
  /** The highest id ever assigned. */
  readonly maxId: bigint
}

export const NO_SECRETS: RotatingSecrets = { secrets: new Map(), maxId: 0n }

export const encodeExpiringCryptoKey = (w: Writer, expiring: ExpiringCryptoKey): void => {
  w.u8(1)
  encodeCryptoKey(w, expiring.key)
  encodeUtime(w, expiring.expiration)
}

export const decodeExpiringCryptoKey = (r: Reader): ExpiringCryptoKey => {
  r.u8()
  return { key: decodeCryptoKey(r), expiration: decodeUtime(r) }
}

export const encodeRotatingSecrets = (w: Writer, rotating: RotatingSecrets): void => {
  w.u8(1)
  w.map(rotating.secrets, byBigint, (out, id) => out.u64(id), encodeExpiringCryptoKey)
  w.u64(rotating.maxId)
}

export const decodeRotatingSecrets = (r: Reader): RotatingSecrets => {
  r.u8()
  return { secrets: r.map(r.u64, decodeExpiringCryptoKey), maxId: r.u64() }
}

type SecretEntry = readonly [id: bigint, key: ExpiringCryptoKey]

const secretsOldestFirst = (rotating: RotatingSecrets): readonly SecretEntry[] =>
  sortedEntries(rotating.secrets, byBigint)

/** When the current (middle) key expires; undefined if there are fewer than three keys. */
export const currentExpiration = (rotating: RotatingSecrets): Utime | undefined =>
  rotating.secrets.size < KEY_ROTATE_NUM ? undefined : secretsOldestFirst(rotating)[1]?.[1].expiration

/** Returns whether a rotation is due: there are fewer than three keys, or the current (middle) key has expired. */
const needsNewSecret = (rotating: RotatingSecrets, now: Utime): boolean => {
  const expiration = currentExpiration(rotating)
  return expiration === undefined || compareUtime(expiration, now) <= 0
}

/**
 * Returns the secrets after all rotations that are due; the same value if no rotation is due. `generate` gives a fresh key for an
 * id. The first key expires after one ttl. Each later key expires one ttl after its predecessor or after now + ttl, whichever is later.
 */
export const rotateSecrets = (
  rotating: RotatingSecrets,
  now: Utime,
  ttlSeconds: number,
  generate: (id: bigint) => CryptoKey,
): RotatingSecrets => {
  let rotated = rotating
  // Three additions replace all old keys. The limit ends the loop for a ttl of 0, with which even new keys count as expired.
  for (let added = 0; added < KEY_ROTATE_NUM && needsNewSecret(rotated, now); added++)
    rotated = withNewSecret(rotated, now, ttlSeconds, generate)
  return rotated
}

const withNewSecret = (
  rotating: RotatingSecrets,
  now: Utime,
  ttlSeconds: number,
  generate: (id: bigint) => CryptoKey,
): RotatingSecrets => {
  const keys = secretsOldestFirst(rotating)
  const newestExpiration = keys.at(-1)?.[1].expiration
  const base = newestExpiration === undefined ? now : laterOf(addSeconds(now, ttlSeconds), newestExpiration)
  const id = rotating.maxId + 1n
  const newEntry = [id, { key: generate(id), expiration: addSeconds(base, ttlSeconds) }] as const
  return { secrets: new Map([...keys, newEntry].slice(-KEY_ROTATE_NUM)), maxId: id }
}

const laterOf = (a: Utime, b: Utime): Utime => (compareUtime(a, b) >= 0 ? a : b)

export interface ServiceSecret {
  readonly id: bigint
  readonly key: CryptoKey
  /** Lifetime of a ticket issued now: `ttlSeconds`, but not beyond the newest key's expiration, nor longer than the key's own. */
  readonly ttlSeconds: number
}

/** Returns the key for new tickets: the second oldest, or its successor if the second oldest has expired; undefined without keys. */
export const currentSecret = (
  rotating: RotatingSecrets,
  now: Utime,
  ttlSeconds: number,
): ServiceSecret | undefined => {
  const keys = secretsOldestFirst(rotating)
  const newest = keys.at(-1)
  if (newest === undefined) return undefined
  const second = expectDefined(keys[Math.min(1, keys.length - 1)], 'the second oldest key')
  const [id, chosen] =
    compareUtime(second[1].expiration, now) < 0
      ? (keys[2] ?? newest)
      : (keyBeforeClockStep(keys, now) ?? second)
  const limits = [ttlSeconds, secondsBetween(now, newest[1].expiration), lifetimeOf(chosen)]
  return { id, key: chosen.key, ttlSeconds: Math.min(...limits) }
}

/**
 * A key's lifetime in whole seconds. Daemons of 20.2.5 refuse a ticket with a longer one. A key whose dates a wrong clock has reversed sets
 * no limit, because older daemons accept its tickets.
 *
 * Source: ceph src/auth/cephx/CephxProtocol.cc cephx_verify_authorizer, in pull request 71231.
 */
const lifetimeOf = ({ key, expiration }: ExpiringCryptoKey): number => {
  const seconds = Math.floor(secondsBetween(key.created, expiration))
  return seconds > 0 ? seconds : Infinity
}

/**
 * Returns the oldest key if the other two were made by a clock that has since been set back: the oldest has not expired, and at least two
 * ttls lie between it and the next. Daemons have only that key, because they fetch new keys when their current one expires.
 *
 * Differs (safe): After the clock of a single monitor, or of a majority, was hours ahead and has been corrected, tickets use the rotating
 * key that the daemons still have. With Ceph, OSDs refuse new clients until they fetch keys again.
 */
const keyBeforeClockStep = (
  [oldest, second, newest]: readonly SecretEntry[],
  now: Utime,
): SecretEntry | undefined => {
  if (oldest === undefined || second === undefined || newest === undefined) return undefined
  const ttlSeconds = secondsBetween(second[1].expiration, newest[1].expiration)
  const hasGap = secondsBetween(oldest[1].expiration, second[1].expiration) >= 2 * ttlSeconds
  return hasGap && compareUtime(now, oldest[1].expiration) < 0 ? oldest : undefined
}

const secondsBetween = (from: Utime, until: Utime): number =>
  Math.max(0, until.sec - from.sec + (until.nsec - from.nsec) / 1e9)
