/**
 * Removes a monitor's own files from the file system of its store, as plan.ts decides, and remembers that for the health check. It checks
 * at every tick, before a backup or a manual compaction, and more often while the free space is near a limit.
 *
 * Differs (safe): A monitor removes its oldest backups, traces, recordings and crash reports when its store lacks the space to be
 * rewritten, and raises MON_FILES_REMOVED. Ceph keeps backups and crash reports, and its monitor exits when the disk is full.
 */
import { promises as fs } from 'node:fs'
import type { Options } from '#ceph/config/options.ts'
import { awakeMs } from '#io/os/clock.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { type DiskUsage, type Reclaimed, startBytesOf } from '#service/health/disk.ts'
import { isDoneWithin } from '../timer.ts'
import { measureSpace } from './measure.ts'
import { type Owner, placesOf, type RemovableFile } from './own-files.ts'
import { isShort, planRemovals, rewriteBytes, roomOf, type Space } from './plan.ts'

/** The next check comes before a disk that fills at this rate has reached the next limit. */
const FILLING_BYTES_PER_MS = 256 << 10
const INTERVAL_MS = { min: 200, max: 5000 }
/** A directory that does not respond in this time is taken to be on another file system, such as that of an unreachable NFS server. */
const STAT_TIMEOUT_MS = 1000
/** The warning ends this long after the last removal, or when the free space has grown by what the store needed then. */
const WARNING_MS = 86_400_000

interface ReclaimerSetup extends Omit<Owner, 'options'> {
  readonly kv: Kv
  readonly log: (text: string) => void
  /** Called after `reclaimed` has changed. */
  readonly onChange: () => void
  /** The result of the check before the store was opened. */
  readonly reclaimed?: Reclaimed | undefined
}

/** Whether the free space is so far from all limits that the next tick is early enough for a check. */
const isFarFromLimits = (disk: DiskUsage, options: Options): boolean => {
  const availableBytes = disk.availableBytes - INTERVAL_MS.max * FILLING_BYTES_PER_MS
  return !isShort({ ...disk, availableBytes, transientBytes: 0 }, startBytesOf(disk.totalBytes, options))
}

export class Reclaimer {
  reclaimed: Reclaimed | undefined
  private readonly setup: ReclaimerSetup
  private removedAtMs = awakeMs()
  private runningCheck: Promise<void> | undefined
  private timer: NodeJS.Timeout | undefined
  /** The calls of `stat` that have not returned. A second one for the same path would occupy another thread of libuv's pool. */
  private readonly pendingStats = new Set<string>()
  /** Files that could not be removed during this shortage, so that others go in their place. */
  private readonly unremovable = new Set<string>()
  private lastProblem: string | undefined

  constructor(setup: ReclaimerSetup) {
    this.setup = setup
    this.reclaimed = setup.reclaimed
  }

  /** Called with each measurement of the disk. Never rejects. */
  async follow(disk: DiskUsage, options: Options): Promise<void> {
    const { reclaimed } = this
    const hasEnded =
      reclaimed !== undefined &&
      (awakeMs() - this.removedAtMs >= WARNING_MS ||
        disk.availableBytes >= reclaimed.roomBytes + 2 * reclaimed.rewriteBytes)
    if (hasEnded && !reclaimed.isTraceStopped) this.reclaimed = undefined
    if (!isFarFromLimits(disk, options)) await this.check(options, false)
  }

  /** Resolves when what must go now is gone. A running check does not suffice: it may have measured the disk earlier. Never rejects. */
  async makeRoom(options: Options): Promise<void> {
    await this.runningCheck
    await this.check(options, false)
  }

  /** Removes what must go, or joins the running check. Never rejects. */
  check(options: Options, isStarting: boolean): Promise<void> {
    return (this.runningCheck ??= this.runCheck(options, isStarting))
  }

  private async runCheck(options: Options, isStarting: boolean): Promise<void> {
    clearTimeout(this.timer)
    const slackBytes = await this.reclaim(options, isStarting).catch((error: unknown) => {
      this.report(options.string('mon_data'), error)
      return Infinity
    })
    this.runningCheck = undefined
    const ms = Math.max(slackBytes / FILLING_BYTES_PER_MS, INTERVAL_MS.min)
    if (!isStarting && ms < INTERVAL_MS.max)
      this.timer = setTimeout(() => void this.check(options, false), ms).unref()
  }

  /** Returns the bytes that may be written before the next file must go. */
  private async reclaim(options: Options, isStarting: boolean): Promise<number> {
    const monData = options.string('mon_data')
    const before = await measureSpace(monData, this.setup.kv)
    if (before === undefined) return Infinity
    const startBytes = startBytesOf(before.totalBytes, options)
    if (!isShort(before, startBytes)) {
      this.unremovable.clear()
      return roomOf(before) - 2 * rewriteBytes(before)
    }
    const { dev } = await fs.stat(monData)
    const files = await this.listFiles(options, dev)
    // A compaction may have ended during the listing.
    const space = await measureSpace(monData, this.setup.kv)
    if (space === undefined) return Infinity
    const removed: RemovableFile[] = []
    let { availableBytes } = space
    for (const { file, bytes } of planRemovals(space, files, { startBytes, isStarting })) {
      if (!(await this.remove(file))) continue
      removed.push(file)
      availableBytes += bytes
    }
    const after = { ...space, availableBytes }
    const stopsTrace =
      !isStarting &&
      this.reclaimed?.isTraceStopped !== true &&
      isShort(after, startBytes) &&
      (await this.isOnDevice(options.string('monclave_trace'), dev))
    if (removed.length > 0 || stopsTrace) this.remember(removed, stopsTrace, after)
    if (removed.length === files.length) return Infinity
    const slackBytes = roomOf(after) - rewriteBytes(after)
    return slackBytes >= rewriteBytes(after) ? slackBytes - rewriteBytes(after) : slackBytes
  }

  private async listFiles(options: Options, device: number): Promise<readonly RemovableFile[]> {
    let files: readonly RemovableFile[] = []
    for (const { directory, list } of placesOf({ ...this.setup, options }))
      try {
        if (await this.isOnDevice(directory, device)) files = files.concat(await list())
      } catch (error) {
        this.report(directory, error)
      }
    return files.filter(({ path }) => !this.unremovable.has(path))
  }

  private async isOnDevice(path: string, device: number): Promise<boolean> {
    if (this.pendingStats.has(path)) return false
    this.pendingStats.add(path)
    const isSame = fs
      .stat(path)
      .then(
        ({ dev }) => dev === device,
        // The monitor has no files in a place that it cannot reach.
        () => false,
      )
      .finally(() => this.pendingStats.delete(path))
    return (await isDoneWithin(isSame, STAT_TIMEOUT_MS)) && isSame
  }

  private async remove({ kind, path, remove }: RemovableFile): Promise<boolean> {
    try {
      await remove()
    } catch (error) {
      this.report(path, error)
      this.unremovable.add(path)
      return false
    }
    this.setup.log(`removed the ${kind} ${path}, to leave room for the store`)
    return true
  }

  private remember(removed: readonly RemovableFile[], stopsTrace: boolean, space: Space): void {
    const counts = { ...this.reclaimed?.counts }
    for (const { kind } of removed) counts[kind] = (counts[kind] ?? 0) + 1
    const newestBackup = removed.find(({ kind, isNewest }) => kind === 'backup' && isNewest)
    if (stopsTrace) this.setup.log('stopped writing to monclave_trace, to leave room for the store')
    this.removedAtMs = awakeMs()
    this.reclaimed = {
      counts,
      newestBackupMs: newestBackup?.madeMs ?? this.reclaimed?.newestBackupMs,
      isTraceStopped: stopsTrace || this.reclaimed?.isTraceStopped === true,
      roomBytes: roomOf(space),
      rewriteBytes: rewriteBytes(space),
    }
    this.setup.onChange()
  }

  /** Logs a problem, unless it is the same as the last one. */
  private report(path: string, error: unknown): void {
    const problem = `cannot free space for the store: ${path}: ${describeSystemError(error)}`
    if (problem !== this.lastProblem) this.setup.log(problem)
    this.lastProblem = problem
  }
}
