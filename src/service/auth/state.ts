/** Committed state and pending change of the auth service. */
import type { AuthChange } from '#ceph/auth/auth-incremental.ts'
import { type AuthVersion, NO_AUTH_VERSION } from '#ceph/auth/auth-version.ts'
import type { KeyEntry } from '#ceph/auth/entity-auth.ts'
import { addEntity, type KeyServerIncremental } from '#ceph/auth/key-server-data.ts'
import type { Committed } from '../proposal/committed.ts'

/** All keys and max_global_id, at version `lastCommitted`. */
export interface AuthState extends Committed, AuthVersion {
  /** Service → when this monitor loaded its rotating keys, on the `steadyMs` clock. */
  readonly rotatedMs: ReadonlyMap<number, number>
}

export interface AuthPending {
  /** The changes, in commit order. */
  readonly changes: readonly AuthChange[]
  /** Set only in a new cluster: the keyring from which the first changes are created. They precede `changes`. */
  readonly mkfsKeyring?: Buffer
  /**
   * Set only in a cluster with many keys: the value of mon_auth_validate_all_caps and the monmap epoch at the time when this leader last
   * proposed the key health checks.
   */
  readonly healthInputsKey?: string | undefined
}

export const INITIAL_AUTH_STATE: AuthState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  ...NO_AUTH_VERSION,
  rotatedMs: new Map(),
}

export const withChanges = (pending: AuthPending, changes: readonly AuthChange[]): AuthPending => ({
  ...pending,
  changes: [...pending.changes, ...changes],
})

/** The key changes in `pending`, in order. */
export const keyChanges = ({ changes }: AuthPending): readonly KeyServerIncremental[] =>
  changes.flatMap((c) => (c._tag === 'Keys' ? c.change : []))

/** Returns `pending` with the key changes appended. */
export const withKeyChanges = (pending: AuthPending, changes: readonly KeyServerIncremental[]): AuthPending =>
  withChanges(
    pending,
    changes.map((change) => ({ _tag: 'Keys', change })),
  )

/** Returns `pending` with `entry` added, replacing any existing entry for the entity. */
export const withEntity = (pending: AuthPending, entry: KeyEntry): AuthPending =>
  withKeyChanges(pending, [addEntity(entry)])
