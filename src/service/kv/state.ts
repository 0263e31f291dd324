/** Committed state and pending change of the kv service. */
import { withAll } from '#base/ordered.ts'
import type { Committed } from '../proposal/committed.ts'

/** The store prefix of the config-keys, which differs from the service's name. */
export const KV_PREFIX = 'mon_config_key'

/** The state contains only version numbers; keys and values are read from the store. */
export type KvState = Committed

/** Maps a key to its new value, or to undefined for a removal. */
export type KvChanges = ReadonlyMap<string, Buffer | undefined>

export interface KvPending {
  readonly changes: KvChanges
}

export const INITIAL_KV_STATE: KvState = { firstCommitted: 0n, lastCommitted: 0n }

/** Returns `pending` with `changes` added; a later change of a key overrides an earlier change. */
export const withChanges = (
  pending: KvPending,
  changes: Iterable<readonly [key: string, value: Buffer | undefined]>,
): KvPending => ({ changes: withAll(pending.changes, [...changes]) })
