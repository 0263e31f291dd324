/**
 * Handles command input that grows with the cluster: a keyring or a ceph.conf may have a section for each OSD. The leader parses the input
 * in a background job, and changes nothing until all of it is parsed.
 *
 * Differs (refuses): `auth import` and `config assimilate-conf` refuse an input file with more than 20,000 entities or new options
 * with `E2BIG`.
 */
import { runWithinBudget } from '#base/work.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import type { CommandReply, Context, Request, UpdateResult } from '../contract.ts'
import { failed } from './reply.ts'

/**
 * The maximum number of changes per input file. Each monitor applies a commit in one step, which must not block it long enough to cause an
 * election.
 */
export const CHANGES_MAX = 20_000

export const tooManyChangesError = (count: number, what: string): CommandReply =>
  failed(ERRNO.E2BIG, `the input has ${count} ${what}, and the limit is ${CHANGES_MAX}: split the file`)

/**
 * Calls `update` with the result of `work`, after running `work` as a job if it is too long for one step. The result may therefore have
 * been computed from an earlier state. A command calls this at most once.
 */
export const updateAfterLoading = <A>(
  { store }: Context,
  { loaded }: Request,
  work: StoreWork<A>,
  update: (content: A) => UpdateResult,
): UpdateResult => {
  const result = loaded ?? runWithinBudget(work, store)
  // The cast is safe: `loaded` holds the result of `work` from an earlier dispatch of the same command.
  return result === undefined ? { _tag: 'NeedsJob', work } : update(result.value as A)
}
