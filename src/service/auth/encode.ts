/**
 * The proposal of the auth service. Many changes, and a full copy of many keys, are encoded in several steps.
 *
 * Source: ceph src/mon/AuthMonitor.cc encode_pending, encode_full.
 */
import { type AuthChange, incrementalOf } from '../../auth/auth-incremental.ts'
import { authFullWork, authIncrementalsWork } from '../../auth/auth-version.ts'
import { keyChangeIn, keyServerDataIn } from '../../auth/key-server-data.ts'
import { ForgetfulMap } from '../../base/forgetful-map.ts'
import { awaited, Job, mapped, type Work } from '../../base/work.ts'
import { SINCE } from '../../map/release-rule.ts'
import { type Op, putU64 } from '../../store/transaction.ts'
import type { Context } from '../contract.ts'
import { putFull, putHealth, putVersion, shouldStashFull } from '../encode.ts'
import { withFirstKeys } from './first-keys.ts'
import { authHealth } from './health.ts'
import { findingsJob } from './key-findings.ts'
import type { AuthPending } from './state.ts'

/** Luminous and later; older stores are not read. */
const FORMAT_VERSION = 3n

export const trimTo = ({ self, committed, options }: Context): bigint => {
  const kept = 2n * BigInt(options.int('paxos_max_join_drift'))
  const { lastCommitted } = committed.auth
  return self.isLeader && lastCommitted > kept ? lastCommitted - kept : 0n
}

const begun = new ForgetfulMap<AuthPending, Job<readonly Op[]>>()

const mustStash = (context: Context): boolean =>
  context.committed.auth.lastCommitted > 0n && shouldStashFull(context, 'auth', trimTo(context))

const jobOf = (context: Context, pending: AuthPending): Job<readonly Op[]> => {
  const job = begun.get(pending) ?? new Job(proposalOf(context, pending, mustStash(context)))
  begun.set(pending, job)
  return job
}

export const workAhead = (context: Context, pending: AuthPending, max: number): number =>
  jobOf(context, pending).advance(max)

export const encodePending = (context: Context, pending: AuthPending): readonly Op[] =>
  jobOf(context, pending).result()

const CHANGE_WORK = 1 / 16
const LINE_WORK = 1 / 128

/** Reads nothing from the store, which may only be read in the step of `context`. */
function* proposalOf(context: Context, given: AuthPending, stash: boolean): Work<readonly Op[]> {
  const pending = yield* withFirstKeys(context, given)
  const { lastCommitted, maxGlobalId, keys } = context.committed.auth
  const hasPendingKeys = context.release >= SINCE.pendingKeys
  // They came with 17.2.6. Records keep their encoding in that release, so that its older monitors can still read them.
  const isKept = context.release === SINCE.pendingKeys
  const written = (change: AuthChange): AuthChange =>
    change._tag === 'Keys' && !isKept
      ? { ...change, change: keyChangeIn(change.change, hasPendingKeys) }
      : change
  const full = stash
    ? yield* authFullWork({ maxGlobalId, keys: isKept ? keys : yield* keyServerDataIn(keys, hasPendingKeys) })
    : undefined
  const records = yield* mapped(pending.changes, CHANGE_WORK, (change) => incrementalOf(written(change)))
  const version = yield* authIncrementalsWork(records)
  const { weakClients, weakServices } = yield* awaited(findingsJob(context, pending))
  const health = putHealth('auth', authHealth(context, pending))
  yield (weakClients.size + weakServices.size) * LINE_WORK
  return [
    ...(full === undefined ? [] : putFull('auth', lastCommitted, full)),
    ...putVersion(context, 'auth', lastCommitted + 1n, version),
    health,
    putU64('auth', 'format_version', FORMAT_VERSION),
  ]
}
