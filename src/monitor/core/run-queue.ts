/**
 * Work that a step leaves to later steps. The core emits Yield for a queue or a job, and the runtime delivers Resume: at once, or after
 * other events if the time slice is over (daemon/event-queue.ts). A queue keeps its position in the state, and each Resume handles one chunk
 * of it. A job is a generator, which jobs.ts keeps outside the state.
 */

/** Whether commits or leases may be waiting for a queue. The disk reads of such a queue have priority. */
const IS_URGENT = {
  requests: true,
  replies: true,
  subscribers: true,
  tick: true,
  catchUp: false,
  expiry: false,
  digest: false,
  scrub: false,
  versions: false,
} as const

export type Queue = keyof typeof IS_URGENT

/** A queue, or the id of a job. */
export type Runnable = Queue | number

export const isUrgent = (runnable: Runnable, encodingJob: number | undefined): boolean =>
  typeof runnable === 'number' ? runnable === encodingJob : IS_URGENT[runnable]
