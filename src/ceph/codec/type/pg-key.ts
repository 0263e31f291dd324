/** A PG id as a key of a JavaScript map: one bigint that sorts as std::map sorts pg_t. */
import { expectDefined } from '#base/assert.ts'
import { byBigint } from '#base/ordered.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'
import { decodePgId, encodePgId, type PgId, printPgId } from './pg.ts'

declare const brand: unique symbol
export type PgKey = bigint & { readonly [brand]: 'PgKey' }

const SEED_BITS = 32n
const SEED_MASK = 0xffff_ffffn

/** Returns the map key of `pg`: pool × 2³² + seed. */
export const pgKey = (pg: PgId): PgKey => ((pg.pool << SEED_BITS) | BigInt(pg.seed)) as PgKey

/** Inverse of `pgKey`. */
export const pgOfKey = (key: PgKey): PgId => ({ pool: key >> SEED_BITS, seed: Number(key & SEED_MASK) })

export const poolOfPgKey = (key: PgKey): bigint => key >> SEED_BITS
export const byPgKey = (a: PgKey, b: PgKey): number => byBigint(a, b)

const U64_END = 1n << 64n

/** Returns the keys in ascending order. A typed array is sorted without a callback for each comparison, in a tenth of the time. */
export const sortedPgKeys = (keys: Iterable<PgKey>): Iterable<PgKey> => {
  const all = [...keys]
  if (all.some((key) => key >= U64_END || key < 0n)) return all.sort(byPgKey)
  // The cast is safe: the typed array holds the same numbers, only without their brand.
  return new BigUint64Array(all).sort() as Iterable<bigint> as Iterable<PgKey>
}

/** Yields the entries of a map, sorted by PG id. */
export function* sortedPgEntries<V>(map: ReadonlyMap<PgKey, V>): Generator<readonly [PgKey, V]> {
  for (const key of sortedPgKeys(map.keys())) yield [key, expectDefined(map.get(key), 'the value of a key')]
}

export const decodePgKey = (r: Reader): PgKey => pgKey(decodePgId(r))
export const encodePgKey = (w: Writer, key: PgKey): void => encodePgId(w, pgOfKey(key))

/** Prints the key as a PG id, such as `3.1f`. */
export const printPgKey = (key: PgKey): string => printPgId(pgOfKey(key))

/** Inverse of `printPgKey`; undefined for a malformed text. Source: ceph src/osd/osd_types.cc pg_t::parse. */
export const parsePgKey = (text: string): PgKey | undefined => {
  const match = /^(\d{1,19})\.([0-9a-f]{1,8})$/.exec(text)
  return match === null
    ? undefined
    : pgKey({ pool: BigInt(match[1] ?? 0), seed: parseInt(match[2] ?? '', 16) })
}
