/** Background jobs of requests: an output job computes a long reply, and an input job loads the data that an update needs. */
import { EMPTY_FIFO, fifoItems, fifoPeek, fifoPush } from '#base/fifo.ts'
import { isFullFor } from '#base/shared-limit.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { Request } from '#service/contract.ts'
import { bytesOf, keyOf } from './request-table.ts'
import type { RequestJob } from './state.ts'
import { wait } from './waiter.ts'

/**
 * The maximum number of concurrent jobs of each kind (input and output). It is above one, so that a slow job does not block all others,
 * but small, because jobs need memory. One more is reserved for a key without a running job, so that no key keeps the others waiting.
 */
export const JOBS_MAX = 2
const REQUESTS_PER_JOB_MAX = 20_000
/**
 * The maximum size of a request that joins a running job. A larger request waits for a job of its own, and so counts towards the limits of
 * request-bytes.ts.
 */
export const JOINED_BYTES_MAX = 2048

/**
 * A `ceph tell` command is refused while this many output jobs are running. It cannot wait in the queue, because it must work without a
 * quorum.
 */
export const TELL_JOBS_MAX = 16

const jobsOf = ({ state }: Turn, kind: RequestJob['of']): readonly RequestJob[] =>
  [...state.jobs.values()].filter((job) => job.of === kind)

export const mayStartJob = (turn: Turn, kind: RequestJob['of'], max = JOBS_MAX): boolean =>
  jobsOf(turn, kind).length < max

const isFull = (turn: Turn, { session }: Request, kind: RequestJob['of']): boolean => {
  const jobs = jobsOf(turn, kind)
  const isOwn = ({ requests }: RequestJob): boolean => {
    const first = fifoPeek(requests)
    return first !== undefined && keyOf(first.session) === keyOf(session)
  }
  const limit = { keyMax: JOBS_MAX, totalMax: JOBS_MAX, reserve: 1 }
  return isFullFor(() => jobs.filter(isOwn).length, jobs.length, limit)
}

/** Returns the running job that a request with this key can join. */
export const jobWithKey = (
  { state }: Turn,
  request: Request,
  key: string | undefined,
): readonly [number, RequestJob] | undefined =>
  key === undefined || bytesOf(request) > JOINED_BYTES_MAX
    ? undefined
    : [...state.jobs].find(([, job]) => job.key === key && job.requests.length < REQUESTS_PER_JOB_MAX)

/**
 * Starts or joins a job for the request, or makes the request wait for a free job slot. Returns false for a `ceph tell` command that
 * exceeds the limit.
 */
export const awaitJob = (
  turn: Turn<'request'>,
  request: Request,
  kind: RequestJob['of'],
  { work, key }: { readonly work: StoreWork<unknown>; readonly key?: string },
): boolean => {
  const { jobs } = turn.state
  const joinableJob = jobWithKey(turn, request, key)
  const canWait = request.message._tag !== 'MCommand'
  const hasRoom = (): boolean =>
    canWait ? !isFull(turn, request, kind) : mayStartJob(turn, kind, TELL_JOBS_MAX)
  if (joinableJob === undefined && !hasRoom()) {
    if (canWait) wait(turn, { _tag: 'JobFree', of: kind }, request)
    return canWait
  }
  const requests = fifoPush(joinableJob?.[1].requests ?? EMPTY_FIFO, request)
  turn.update({
    jobs: new Map(jobs).set(joinableJob?.[0] ?? turn.startJob(work), { of: kind, key, requests }),
  })
  return true
}

/** Whether the client of `request` can still get its reply. */
export const isAwaited = ({ state }: Turn, { session }: Request): boolean =>
  session.isRouted ? state.routeBack.has(session.id) : state.sessions.has(session.id)

/**
 * Cancels the jobs and makes their requests wait for a quorum, before a full sync removes the data that jobs read. Jobs of `ceph tell` do
 * not read the store, and continue.
 */
export const restartJobs = (turn: Turn<'request'>): void => {
  const jobs = new Map(turn.state.jobs)
  for (const [id, { requests }] of turn.state.jobs) {
    if (fifoPeek(requests)?.message._tag === 'MCommand') continue
    jobs.delete(id)
    for (const request of fifoItems(requests))
      if (isAwaited(turn, request)) wait(turn, { _tag: 'Quorum' }, request)
  }
  turn.update({ jobs })
}
