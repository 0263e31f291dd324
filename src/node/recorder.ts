/**
 * `monclave_recorder`: keeps the last steps of a monitor in a few files, each of which can be replayed without the earlier ones.
 * No problem of the recorder ends the monitor: it is logged, and the recording goes on in a new file after PAUSE_MS.
 *
 * Limits: a step is passed to the system within FLUSH_MS, so a killed process loses the steps of that time.
 */
import PACKAGE from '../../package.json' with { type: 'json' }
import type { MonMap } from '../map/mon-map/mon-map.ts'
import type { MonitorEvent } from '../monitor/event.ts'
import type { MonitorConfig, MonitorState } from '../monitor/state.ts'
import { FRAME, frameBytes, type FrameKind, headBytes } from '../replay/file.ts'
import { isBetweenJobs } from '../replay/snapshot.ts'
import { type Stepped, Tape } from '../replay/tape.ts'
import type { Disk } from '../store/disk.ts'
import { awakeMs } from './os/clock.ts'
import { describeSystemError } from './os/system-error.ts'
import { RecorderFiles } from './recorder-files.ts'

const FLUSH_MS = 500
const BLOCK_BYTES_MAX = 128 << 10
const PAUSE_MS = 60_000
/** A file ends when its steps take this share of the recording's size, or FILE_STEP_BYTES_MAX: a replay reads a file at once. */
const FILE_SHARE = 1 / 4
const FILE_STEP_BYTES_MAX = 256 << 20
/** An idle monitor deflates everything, and a busy one no more than takes a thousandth of its time. */
const DEFLATED_BYTES_PER_MS = 32
const DEFLATED_AT_ONCE_MAX = 1 << 20

export class Recorder {
  private readonly config: MonitorConfig
  private readonly log: (text: string) => void
  private readonly tape: Tape
  private readonly files: RecorderFiles
  private readonly fileStepBytes: number
  private stepBytes = 0
  /** What is left to write of the state with which the current file begins. */
  private pieces: Iterator<Buffer> | undefined
  private pausedUntilMs: number | undefined
  private timer: NodeJS.Timeout | undefined
  /** By `awakeMs`: when all that has been deflated is paid for. */
  private deflatedUntilMs = -Infinity

  constructor(config: MonitorConfig, disk: Disk, log: Recorder['log']) {
    const { options, name } = config
    const bytesMax = options.int('monclave_recorder_size')
    this.config = config
    this.log = log
    this.fileStepBytes = Math.min(bytesMax * FILE_SHARE, FILE_STEP_BYTES_MAX)
    this.tape = new Tape(disk, (error) => this.pause(describeSystemError(error)))
    this.files = new RecorderFiles(options.string('monclave_recorder'), name, bytesMax, (why) =>
      this.pause(why),
    )
  }

  /** As `initialMonitor`. */
  start(monmap: MonMap): MonitorState {
    this.beginFile()
    return this.tape.start(this.config, monmap)
  }

  /** As `step`. */
  readonly step = (state: MonitorState, event: MonitorEvent): Stepped => {
    if (this.tape.length >= BLOCK_BYTES_MAX) this.flush()
    const isDue =
      this.pausedUntilMs === undefined
        ? this.stepBytes >= this.fileStepBytes
        : event.awakeMs >= this.pausedUntilMs
    if (isDue && this.pieces === undefined && isBetweenJobs(state)) this.cut(state)
    this.timer ??= setTimeout(() => this.flush(), FLUSH_MS)
    return this.tape.step(state, event)
  }

  close(): Promise<void> {
    this.flush()
    while (this.pieces !== undefined) this.writePiece()
    return this.files.close()
  }

  private beginFile(): void {
    const { name, startedMs } = this.config
    this.stepBytes = 0
    this.files.begin()
    this.files.append(
      headBytes({ name, version: PACKAGE.version, startedMs, firstStep: this.tape.stepCount }),
    )
  }

  private cut(state: MonitorState): void {
    this.flush()
    this.pausedUntilMs = undefined
    this.pieces = this.tape.cut(state)
    this.beginFile()
    this.writePieces()
  }

  /** One piece in each turn of the event loop: the state of a large cluster takes seconds. */
  private writePieces(): void {
    this.writePiece()
    if (this.pieces !== undefined) setImmediate(() => this.writePieces())
  }

  private writePiece(): void {
    try {
      const next = this.pieces?.next()
      if (next === undefined) return
      if (next.done === true) this.pieces = undefined
      this.append(
        next.done === true ? FRAME.complete : FRAME.piece,
        next.done === true ? Buffer.alloc(0) : next.value,
      )
    } catch (error) {
      this.pieces = undefined
      const why = describeSystemError(error)
      this.log(`the newest file of the recording can only be replayed after the one before it: ${why}`)
    }
  }

  private flush(): void {
    clearTimeout(this.timer)
    this.timer = undefined
    if (this.tape.length > 0) this.stepBytes += this.append(FRAME.steps, this.tape.take())
  }

  private append(kind: FrameKind, payload: Buffer): number {
    const nowMs = awakeMs()
    const from = Math.max(this.deflatedUntilMs, nowMs - DEFLATED_AT_ONCE_MAX / DEFLATED_BYTES_PER_MS)
    const until = from + payload.length / DEFLATED_BYTES_PER_MS
    if (until <= nowMs) this.deflatedUntilMs = until
    const frame = frameBytes(kind, payload, until <= nowMs)
    this.files.append(frame)
    return frame.length
  }

  private pause(why: string): void {
    this.tape.pause()
    this.pieces = undefined
    if (this.pausedUntilMs !== undefined) return
    this.pausedUntilMs = awakeMs() + PAUSE_MS
    const folder = this.config.options.string('monclave_recorder')
    this.log(`the recording in ${folder} pauses for ${PAUSE_MS / 1000} s: ${why}`)
  }
}
