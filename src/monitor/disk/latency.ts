/**
 * A commit waits for every member of the quorum, so one slow disk sets the pace for all. A monitor therefore watches its own
 * fsyncs, and puts itself on probation (link/probation.ts) while they are slow. The pre-vote then leaves it out, unless no
 * majority has faster disks.
 *
 * Waits are counted in timer rounds, not read from a clock, so that a process that was suspended during a write counts only one round.
 *
 * Differs (timing): A monitor whose disk hangs or takes a second for each sync leaves the quorum while a majority has fast disks.
 * Ceph's monitor stays until a sync takes ten seconds.
 */
import type { DiskStatus } from '../../codec/type/peer-message.ts'
import { maxBusyMs, isOverloaded } from '../liveness/overload.ts'
import type { Turn } from '../turn.ts'
import { FAST_SYNC_MS, broadcastStatus, testDisk, updateDisk } from './peer.ts'
import { afterFault, isRunning } from '../link/probation.ts'
import { isWithdrawn } from '../link/state.ts'

const ROUND_MS = 250
const STATUS_INTERVAL_MS = 2 * ROUND_MS
/** A write that has waited this long is slow. One round less than a second, because a write begins between two rounds. */
const SLOW_WRITE_MS = 1000 - ROUND_MS
/** The delay after which a monitor withdraws, as a multiple of monclave_silence; higher under overload (liveness/overload.ts). */
const WITHDRAW_FACTOR = { usual: 1.5, overload: 5 }
/** The delay after which a disk is reported as slow although its monitor stays in the quorum. */
const REPORT_AFTER_MS = 3000
/** How long a disk that is not on probation must be fast to count as healthy again. */
const RECOVERY_MS = 1000
/** An idle member whose last fsync was slow tests its disk only at this interval, because a test delays the next commit. */
const TEST_INTERVAL_MS = 5000

/** Called at the end of each step: keeps the timer running while an fsync is in progress or the status is not `well`. */
export const watchDisk = (turn: Turn<'disk'>): void => {
  const { diskLatency, writes } = turn.state
  if (diskLatency.isWatched || (diskLatency.status === 'well' && !writes.some(({ durable }) => durable)))
    return
  updateDisk(turn, { isWatched: true })
  turn.emit({ _tag: 'StartTimer', timer: 'disk', ms: ROUND_MS })
}

export const runDiskRound = (turn: Turn<'disk'>): void => {
  countRound(turn)
  updateProbation(turn)
  const { status: before, statusSentMs, fastMs } = turn.state.diskLatency
  const status = nextStatus(turn)
  if (status === 'well' && before === 'well') return
  updateDisk(turn, { status })
  if (status !== before || turn.awakeMs - statusSentMs > STATUS_INTERVAL_MS - ROUND_MS / 2)
    broadcastStatus(turn)
  turn.defer({ _tag: 'ReviewLinks' })
  if (
    status === 'withdrawn' ||
    (status === 'suspect' && turn.state.phase === 'probing') ||
    fastMs >= TEST_INTERVAL_MS
  )
    testDisk(turn)
}

const countRound = (turn: Turn<'disk'>): void => {
  const { diskLatency: last, writes } = turn.state
  const oldest = writes.find(({ durable }) => durable)?.write
  const waitedMs = oldest !== undefined && oldest === last.oldest ? last.waitedMs + ROUND_MS : 0
  const delayMs = last.status === 'well' ? waitedMs : last.delayMs + Math.min(waitedMs, ROUND_MS)
  const fastMs = waitedMs >= FAST_SYNC_MS ? 0 : last.fastMs + ROUND_MS
  updateDisk(turn, { isWatched: false, oldest, waitedMs, delayMs, fastMs })
}

const updateProbation = (turn: Turn<'disk'>): void => {
  const { probation, waitedMs, lastSyncMs } = turn.state.diskLatency
  if (isRunning(turn, probation) ? Math.max(waitedMs, lastSyncMs) >= FAST_SYNC_MS : isTooSlow(turn))
    updateDisk(turn, { probation: afterFault(turn, probation, { cause: 'disk' }) })
}

const nextStatus = (turn: Turn): DiskStatus => {
  const { status, waitedMs, delayMs, fastMs, probation, lastSyncMs } = turn.state.diskLatency
  if (isRunning(turn, probation)) return isWithdrawn(turn.state) ? 'withdrawn' : 'slow'
  if (status === 'well') return waitedMs >= SLOW_WRITE_MS ? 'suspect' : 'well'
  if (fastMs >= RECOVERY_MS && lastSyncMs < FAST_SYNC_MS && waitedMs === 0) return 'well'
  return delayMs >= REPORT_AFTER_MS || status === 'withdrawn' ? 'slow' : status
}

/** The fsyncs of a full store sync are long on any disk. */
const isTooSlow = (turn: Turn): boolean => {
  const { config, diskLatency, sync, links } = turn.state
  const factor = WITHDRAW_FACTOR[isOverloaded(turn) ? 'overload' : 'usual']
  const limitMs = Math.max(factor * config.options.ms('monclave_silence'), maxBusyMs(turn) / 2)
  return (
    links.report?.isEnabled === true &&
    sync.requester?.full !== true &&
    diskLatency.waitedMs >= SLOW_WRITE_MS &&
    diskLatency.delayMs >= limitMs
  )
}
