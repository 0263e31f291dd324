/**
 * Values of the auth service in the store.
 *
 * Grammar: auth/N      = u8 1, AuthMonitor::Incremental records to the end
 *          auth/full_N = u8 1, u64 max global id, KeyServerData
 * Source:  ceph src/mon/AuthMonitor.cc encode_pending, encode_full, update_from_paxos.
 */
import * as E from 'fp-ts/lib/Either.js'
import { unshare } from '#base/unshared.ts'
import { mapItems, type Work } from '#base/work.ts'
import type { DecodeError } from '../codec/error.ts'
import { decodeFrom, type Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import {
  type AuthIncremental,
  decodeAuthIncremental,
  encodeAuthIncremental,
  decodeAuthData,
} from './auth-incremental.ts'
import {
  applyKeyServerIncrementals,
  decodeKeyServerData,
  EMPTY_KEY_SERVER_DATA,
  type KeyServerData,
  type KeyServerIncremental,
  writeKeyServerData,
} from './key-server-data.ts'

const VALUE_VERSION = 1

/** The auth service's state after applying its versions. */
export interface AuthVersion {
  readonly keys: KeyServerData
  readonly maxGlobalId: bigint
}

export const NO_AUTH_VERSION: AuthVersion = { keys: EMPTY_KEY_SERVER_DATA, maxGlobalId: 0n }

/** Encodes the store value auth/N. */
export function* encodeAuthIncrementalsWork(incrementals: readonly AuthIncremental[]): Work<Buffer> {
  const w = new Writer()
  w.u8(VALUE_VERSION)
  yield* mapItems(incrementals, (incremental) => encodeAuthIncremental(w, incremental))
  return w.done()
}

export const decodeAuthIncrementals = (r: Reader): readonly AuthIncremental[] => {
  r.u8()
  const incrementals: AuthIncremental[] = []
  while (r.remaining > 0 && !r.failed) incrementals.push(decodeAuthIncremental(r))
  return incrementals
}

/** Encodes the store value auth/full_N. */
export function* encodeAuthFullWork({ keys, maxGlobalId }: AuthVersion): Work<Buffer> {
  const w = new Writer()
  w.u8(VALUE_VERSION)
  w.u64(maxGlobalId)
  yield* writeKeyServerData(w, keys)
  return w.done()
}

export const decodeAuthFull = (r: Reader): AuthVersion => {
  r.u8()
  return { maxGlobalId: r.u64(), keys: decodeKeyServerData(r) }
}

/** Applies `values`, the consecutive auth versions starting at `first`, to `state`. Version 1 replaces the whole state. */
export const applyAuthVersions = (
  state: AuthVersion,
  first: bigint,
  values: readonly Buffer[],
): E.Either<DecodeError, AuthVersion> => {
  const before = first === 1n ? NO_AUTH_VERSION : state
  const changes: KeyServerIncremental[] = []
  let { maxGlobalId } = before
  for (const bytes of values) {
    const incrementals = decodeFrom(decodeAuthIncrementals, bytes)
    if (E.isLeft(incrementals)) return incrementals
    for (const incremental of incrementals.right) {
      if (incremental._tag === 'GlobalId') {
        maxGlobalId = incremental.maxGlobalId
        continue
      }
      const change = decodeAuthData(unshare(incremental.data))
      if (E.isLeft(change)) return change
      changes.push(change.right)
    }
  }
  const version = first + BigInt(values.length - 1)
  return E.right({ keys: { ...applyKeyServerIncrementals(before.keys, changes), version }, maxGlobalId })
}
