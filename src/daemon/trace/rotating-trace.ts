/**
 * `monclave_tracing`: keeps a monitor's last steps and effects, in the order in which they happened, in files that each begin with a
 * checkpoint. No step waits for these files. If they cannot be written, lines are dropped for PAUSE_MS, and the next checkpoint says why.
 *
 * Limits: a line is written within FLUSH_MS, so a killed process loses the lines of that interval.
 */
import { join } from 'node:path'
import type { Options } from '#ceph/config/options.ts'
import { TRACE_SUFFIX } from '#consensus/trace/effect.ts'
import { RotatingFiles } from './rotating-files.ts'

const FLUSH_MS = 50
export const PAUSE_MS = 10_000
/** The part of `monclave_tracing_size` at which a new file is begun, and which is lost when the oldest file is removed. */
const FILE_SHARE = 1 / 16

export const traceDirectory = (options: Options): string => join(options.string('mon_data'), 'trace')

export class RotatingTrace {
  private readonly files: RotatingFiles
  private readonly directory: string
  private readonly log: (text: string) => void
  private unsent = ''
  private timer: NodeJS.Timeout | undefined
  /** Why lines are dropped; undefined while they are written. */
  private gap: string | undefined = 'tracing was off'
  private awakeMs = 0
  private pausedUntilMs = 0

  constructor(options: Options, log: RotatingTrace['log']) {
    this.directory = traceDirectory(options)
    this.log = log
    this.files = new RotatingFiles(
      {
        directory: this.directory,
        name: options.identity.id,
        suffix: TRACE_SUFFIX,
        sizeOption: 'monclave_tracing_size',
        remedy: 'check the directory and its disk, or switch monclave_tracing off',
      },
      options,
      (why) => this.pause(why),
    )
  }

  /** Called for each step while tracing is on. Returns whether it is time for a new file. */
  isFileDue(options: Options, awakeMs: number): boolean {
    const { files } = this
    files.options = options
    this.awakeMs = awakeMs
    const isFull = files.currentBytes + this.unsent.length >= files.bytesMax * FILE_SHARE
    if (isFull) this.flush()
    return this.gap === undefined ? isFull : awakeMs >= this.pausedUntilMs && files.isIdle
  }

  /** Returns why lines are missing before the new file, if any are. Pre: no line was written since `isFileDue`. */
  beginFile(): string | undefined {
    const { gap } = this
    if (gap !== undefined) this.log(`writing a trace to ${this.directory}`)
    this.files.begin()
    this.gap = undefined
    return gap
  }

  write(line: string): void {
    if (this.gap !== undefined) return
    this.unsent += line
    this.timer ??= setTimeout(() => this.flush(), FLUSH_MS)
  }

  /** Drops all lines until the next file is begun. Resolves when the earlier ones are written. */
  close(): Promise<void> {
    this.flush()
    this.gap ??= 'tracing was off'
    return this.files.close()
  }

  private flush(): void {
    const { unsent } = this
    clearTimeout(this.timer)
    this.timer = undefined
    this.unsent = ''
    if (unsent !== '') this.files.append([Buffer.from(unsent)])
  }

  private pause(why: string): void {
    if (this.gap !== undefined) return
    this.gap = why
    this.unsent = ''
    this.pausedUntilMs = this.awakeMs + PAUSE_MS
    this.log(`the trace in ${this.directory} pauses for ${PAUSE_MS / 1000} s: ${why}`)
  }
}
