/**
 * Creates backups of this monitor's data directory and removes old ones, by schedule and on command, one at a time. The runtime does the
 * work (src/daemon/backup/).
 *
 * Differs (output): The commands `backup` and `backup_cleanup` reply when the work is done, with the backup's directory or the
 * reason for a failure. Ceph 21 replies at once.
 * Differs (safe): Unless mon_backup_cleanup_interval is set, old backups are removed after each scheduled backup. Ceph 21 keeps them
 * until the disk is full.
 * Source: ceph src/mon/MonitorBackup.cc of release 21.
 */
import { formatJson } from '#base/json.ts'
import { ERRNO } from '#ceph/errno.ts'
import { runServiceEffects } from '#monitor/client/request/service-effect.ts'
import { optionsOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { failed, output } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'
import type { DiskUsage } from '#service/health/disk.ts'
import type { Requester, BackupJob, BackupRequest, BackupOutcome, BackupState, BackupWork } from './state.ts'

/** The maximum number of queued jobs, including the running job. */
const JOBS_MAX = 32
/** After a failure, the next attempt starts after this delay or after mon_backup_interval, whichever is shorter. */
const RETRY_MS = 600_000

const intervalsOf = (state: MonitorState): { readonly backupMs: number; readonly cleanupMs: number } => {
  const options = optionsOf(state)
  return { backupMs: options.ms('mon_backup_interval'), cleanupMs: options.ms('mon_backup_cleanup_interval') }
}

/** Queues a backup or a cleanup. The requester gets its reply when the job has finished. */
export const requestBackup = (
  turn: Turn<'backup' | 'request'>,
  work: BackupWork,
  requester: Requester,
): void => {
  if (turn.state.backup.jobs.length >= JOBS_MAX)
    sendReply(turn, requester, failed(ERRNO.EBUSY, `${JOBS_MAX} backup jobs are already queued`))
  else enqueueJob(turn, { work, requester })
}

/** Called at every tick: queues a backup or a cleanup if one is due. */
export const scheduleBackups = (turn: Turn<'backup'>): void => {
  const { backup, phase } = turn.state
  if (backup.jobs.length > 0) return
  const { backupMs, cleanupMs } = intervalsOf(turn.state)
  // A monitor outside the quorum may lack the newest writes.
  const isMember = phase === 'leader' || phase === 'peon'
  if (
    isMember &&
    backupMs > 0 &&
    (isBackupDue(backup, turn.now, backupMs) || mdsRankCountsOf(turn.state) !== (backup.ranks ?? ''))
  )
    enqueueJob(turn, { work: 'scheduled', requester: undefined })
  else if (cleanupMs > 0 && turn.now >= (backup.cleanedMs ?? 0) + cleanupMs)
    enqueueJob(turn, { work: 'cleanup', requester: undefined })
}

/**
 * Returns the number of MDS ranks of each file system, as text. A change triggers a backup: a restore cannot learn the ranks from the OSDs,
 * and an fsmap that lacks a rank loses that rank's files.
 */
const mdsRankCountsOf = ({ services }: MonitorState): string =>
  [...services.mdsmap.map.filesystems.values()]
    .map(({ mdsMap }) => `${mdsMap.fsName}=${mdsMap.in.size}`)
    .join(' ')

const isBackupDue = (
  { newestMs, triedMs, failure }: BackupState,
  now: number,
  intervalMs: number,
): boolean => {
  const ageMs = now - ((failure === undefined ? newestMs : triedMs) ?? 0)
  // A negative age means that the clock was set back.
  return ageMs < 0 || ageMs >= (failure === undefined ? intervalMs : Math.min(intervalMs, RETRY_MS))
}

const enqueueJob = (turn: Turn<'backup'>, job: BackupJob): void => {
  const { backup } = turn.state
  turn.update({ backup: { ...backup, jobs: [...backup.jobs, job] } })
  if (backup.jobs.length === 0) startJob(turn, job)
}

const startJob = (turn: Turn<'backup'>, { work }: BackupJob): void => {
  const { backup } = turn.state
  const attempt = work === 'cleanup' ? {} : { triedMs: turn.now, ranks: mdsRankCountsOf(turn.state) }
  turn.update({ backup: { ...backup, ...attempt, startedMs: turn.steadyMs } })
  turn.emit({ _tag: 'Maintain', task: buildBackupRequest(turn, work) })
}

const buildBackupRequest = ({ state, now }: Turn, work: BackupWork): BackupRequest => {
  const options = optionsOf(state)
  const { backupMs, cleanupMs } = intervalsOf(state)
  const keep = {
    last: options.int('mon_backup_keep_last'),
    hourly: options.int('mon_backup_keep_hourly'),
    daily: options.int('mon_backup_keep_daily'),
  }
  return {
    directory: options.string('mon_backup_path'),
    make:
      work === 'cleanup' ? undefined : { unlessSinceMs: work === 'scheduled' ? now - backupMs : Infinity },
    ranks: mdsRankCountsOf(state),
    availMin: options.int('mon_backup_min_avail'),
    keep: work === 'cleanup' || (work === 'scheduled' && cleanupMs === 0) ? keep : undefined,
  }
}

/** Records and reports the outcome of the running job, which is the first in the queue, and starts the next job. */
export const handleBackupEnded = (turn: Turn<'backup' | 'request'>, outcome: BackupOutcome): void => {
  const { backup } = turn.state
  const [finishedJob, ...jobs] = backup.jobs
  if (finishedJob === undefined) return
  const isCleanup = finishedJob.work === 'cleanup'
  turn.update({
    backup: {
      ...backup,
      jobs,
      newestMs: outcome.newestMs ?? backup.newestMs,
      failure: isCleanup ? backup.failure : outcome.failure,
      cleanedMs: isCleanup ? turn.now : backup.cleanedMs,
      lastBytes: outcome.made?.bytes ?? backup.lastBytes,
      keptCount: outcome.kept > 0 ? outcome.kept : backup.keptCount,
    },
  })
  countOutcome(turn, isCleanup, outcome)
  logOutcome(turn, finishedJob, outcome)
  if (finishedJob.requester !== undefined)
    sendReply(turn, finishedJob.requester, toCommandReply(finishedJob.work, outcome))
  const [next] = jobs
  if (next !== undefined) startJob(turn, next)
}

/** If the newest backup was removed for lack of space, it counts as failed: health says so, and the next attempt comes early. */
export const handleDiskMeasured = (turn: Turn<'backup'>, { reclaimed }: DiskUsage): void => {
  const { backup } = turn.state
  const isRemoved = backup.newestMs !== undefined && backup.newestMs === reclaimed?.newestBackupMs
  if (isRemoved && backup.failure === undefined)
    turn.update({ backup: { ...backup, failure: 'its backup was removed to leave room for the store' } })
}

const countOutcome = (turn: Turn, isCleanup: boolean, { made, removed, failure }: BackupOutcome): void => {
  for (let i = 0; i < removed; i++) turn.count('mon.backup_cleanup_deleted')
  const tookMs = turn.steadyMs - (turn.state.backup.startedMs ?? turn.steadyMs)
  if (isCleanup) {
    turn.measure('mon.backup_cleanup_duration', tookMs)
    turn.count('mon.backup_cleanup_started')
    turn.count(failure === undefined ? 'mon.backup_cleanup_success' : 'mon.backup_cleanup_failed')
  } else if (made !== undefined || failure !== undefined) {
    turn.count('mon.backup_started')
    turn.count(made === undefined ? 'mon.backup_failed' : 'mon.backup_success')
    turn.measure('mon.backup_duration', tookMs)
  }
}

const logOutcome = (turn: Turn, { work }: BackupJob, { made, removed, failure }: BackupOutcome): void => {
  if (made !== undefined) turn.log(1, `backup created: ${made.path}, ${made.bytes} bytes`)
  if (removed > 0) turn.log(1, `${removed} old backups removed`)
  if (failure !== undefined)
    turn.log(0, `${work === 'cleanup' ? 'removing old backups' : 'backup'} failed: ${failure}`)
}

const toCommandReply = (work: BackupWork, { made, kept, removed, failure }: BackupOutcome): CommandReply => {
  if (failure !== undefined) return failed(ERRNO.EIO, failure)
  return output(formatJson(work === 'cleanup' ? { kept, removed } : { ...made }, true))
}

const sendReply = (turn: Turn<'request'>, requester: Requester, reply: CommandReply): void => {
  if (requester._tag === 'AdminSocket') turn.emit({ _tag: 'AdminReply', id: requester.id, ...reply })
  else runServiceEffects(turn, [{ _tag: 'CommandReply', request: requester.request, reply }])
}
