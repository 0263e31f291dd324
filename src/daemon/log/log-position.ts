/**
 * `external_log_to` in the data directory: the last version of the cluster log whose lines this monitor has written to its files and
 * receivers. At startup the monitor reads versions from the store again, and must not repeat their lines. After a crash, the lines of the
 * last two seconds are repeated.
 *
 * Differs (output): A restarted monitor does not write lines of the cluster log to its files again, whichever release it acts as; Ceph 16
 * repeats the lines since its last log summary.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::log_external_backlog.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { replaceFile } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { entryKey } from '#service/log/summary.ts'
import { readLogValue } from '#service/log/value.ts'

const FILE_MODE = 0o600
/** The delay between queueing a version's lines and saving the version, so that the lines reach their files first. */
const SAVE_DELAY_MS = 1000

export class LogPosition {
  private readonly path: string
  /** The store's last log version at startup. */
  private readonly startVersion: bigint
  /** The keys of the entries up to `startVersion` that have not been written yet; undefined if unknown. */
  private readonly unwritten: ReadonlySet<string> | undefined
  private version: bigint | undefined
  private timer: NodeJS.Timeout | undefined
  private saving = Promise.resolve()
  private isClosed = false
  /** The length of the file, once this process has replaced it. */
  private savedLength: number | undefined

  constructor(directory: string, store: StoreView) {
    this.path = join(directory, 'external_log_to')
    this.startVersion = store.u64('logm', 'last_committed')
    const text = E.getOrElse(() => '')(trySystemCall(() => readFileSync(this.path, 'latin1')))
    this.unwritten = /^\d+\n?$/.test(text) ? keysAfter(store, BigInt(text), this.startVersion) : undefined
  }

  /** Records the position and returns whether `entry` must be written. `version` is the last version that the monitor has read. */
  admit(entry: LogEntry, version: bigint): boolean {
    this.version = version
    if (this.timer === undefined) this.saveLater(version)
    return version !== this.startVersion || (this.unwritten?.has(entryKey(entry)) ?? true)
  }

  /** Saves the final position. Call this after all lines have been written. */
  async close(): Promise<void> {
    this.isClosed = true
    clearTimeout(this.timer)
    await this.saving
    if (this.version !== undefined) await this.save(this.version)
  }

  // Schedules a save. Only one write runs at a time: if the disk hangs, more writes would occupy all threads of libuv's pool.
  private saveLater(version: bigint): void {
    const next = (): void => {
      this.timer = undefined
      if (this.version !== undefined && this.version !== version) this.saveLater(this.version)
    }
    if (!this.isClosed)
      this.timer = setTimeout(() => void (this.saving = this.save(version).then(next)), SAVE_DELAY_MS).unref()
  }

  /** Writes the position. Errors are ignored: they only cause lines to be repeated after a restart. */
  private async save(version: bigint): Promise<void> {
    const text = `${version}\n`
    this.savedLength = await this.write(text).then(
      () => text.length,
      () => undefined,
    )
  }

  /**
   * Never leaves the file empty, as ceph-mon aborts at startup if it has no number. A text of the same length overwrites the old one
   * in place, which needs no fsync.
   */
  private write(text: string): Promise<void> {
    return text.length === this.savedLength
      ? writeFile(this.path, text, { flag: 'r+' })
      : replaceFile(this.path, text, { mode: FILE_MODE, flush: true })
  }
}

/**
 * Returns the keys of the entries after version `written`. Versions up to the last full summary are skipped, as startup does not read them.
 */
const keysAfter = (store: StoreView, written: bigint, last: bigint): ReadonlySet<string> => {
  const lastFullVersion = store.u64('logm', 'full_latest')
  const keys = new Set<string>()
  for (let version = last; version > written && version > lastFullVersion; version--)
    if (store.has('logm', version.toString()))
      for (const entry of readLogValue(store, version).entries) keys.add(entryKey(entry))
  return keys
}
