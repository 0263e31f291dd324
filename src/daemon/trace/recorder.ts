/**
 * `monclave_recorder`: keeps the last steps of a monitor in a few files, each of which can be replayed without the earlier ones.
 * An error of the recorder never stops the monitor: it is logged, and the recording continues in a new file after PAUSE_MS.
 * A file is never deleted to make room for steps that cannot be replayed without it.
 *
 * Limits: a step is written to the file within FLUSH_MS, so a killed process loses at most the steps of that interval.
 */
import * as E from 'fp-ts/lib/Either.js'
import { Writer } from '#ceph/codec/writer.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { Disk } from '#ceph/store/disk.ts'
import { awakeMs } from '#io/os/clock.ts'
import { describeSystemError, trySystemCall } from '#io/os/system-error.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorConfig, MonitorState } from '#monitor/core/state.ts'
import { Jobs, type StepResult } from '#monitor/jobs.ts'
import { FRAME, frameBytes, headBytes, RECORDING_SUFFIX, writeFrame } from '../replay/file.ts'
import { isBetweenJobs } from '../replay/snapshot.ts'
import { Tape } from '../replay/tape.ts'
import { RotatingFiles } from './rotating-files.ts'

const FLUSH_MS = 500
const BLOCK_BYTES_MAX = 96 << 10
/** Blocks are buffered up to this total size, or for FLUSH_MS: the overhead of a write exceeds the cost of one block's bytes. */
const UNFLUSHED_BYTES_MAX = 1 << 20
const CHUNKS_PER_BLOCK = 4
const PAUSE_MS = 60_000
/**
 * The first delay before retrying a snapshot that was too large; it doubles with each failure. The state is briefly large while a
 * monitor catches up.
 */
const RETRY_MS_FIRST = 1000
/** Space reserved for the headers of files whose snapshots are abandoned. */
const HEADERS_BYTES = 16 << 10
/**
 * The snapshot at the start of a file may use this fraction of the recording's size limit, and at most SNAPSHOT_BYTES_MAX, because a replay
 * reads a whole file into memory. Including its steps, a file may be twice as large, so that the previous file is kept until the snapshot
 * is complete.
 */
const SNAPSHOT_SHARE = 1 / 5
const SNAPSHOT_BYTES_MAX = 256 << 20
/**
 * The compression budget, at most a thousandth of the monitor's time. An idle monitor deflates everything; a monitor that records at a
 * higher rate deflates nothing.
 */
const DEFLATED_BYTES_PER_MS = 32
const DEFLATE_BURST_BYTES_MAX = 1 << 20

export class Recorder {
  private readonly config: MonitorConfig
  private readonly log: (text: string) => void
  private readonly tape: Tape
  private readonly files: RotatingFiles
  private readonly snapshotBytesMax: number
  private readonly bytesMax: number
  private fileBytes = 0
  /** The size of the earlier files that a replay of the current one needs; Infinity if steps between them are lost. */
  private neededBytes = 0
  private retryMs = RETRY_MS_FIRST
  /** When to retry an abandoned snapshot, on the `awakeMs` clock. */
  private retryAtMs: number | undefined
  /** Frames that have not been passed to `files` yet. */
  private unsent = new Writer()
  /** A buffer to reuse for `unsent`. Newly allocated buffers would live long enough to be freed only by a full garbage collection. */
  private spare: Writer | undefined
  /** The state snapshot with which the current file begins; undefined once the snapshot is written. */
  private snapshot:
    { readonly chunks: Iterator<Buffer, void>; readonly frames: Buffer[]; bytes: number } | undefined
  private pausedUntilMs: number | undefined
  private timer: NodeJS.Timeout | undefined
  /** The compression rate limiter: the time (on the `awakeMs` clock) up to which the bytes recorded so far have used the budget. */
  private deflatedUntilMs = -Infinity

  constructor(config: MonitorConfig, disk: Disk, log: Recorder['log'], jobs?: Jobs) {
    const { options, name } = config
    const bytesMax = options.int('monclave_recorder_size')
    this.config = config
    this.log = log
    this.bytesMax = bytesMax
    this.snapshotBytesMax = Math.min(Math.floor(bytesMax * SNAPSHOT_SHARE), SNAPSHOT_BYTES_MAX)
    this.tape = new Tape(disk, (error) => this.pause(describeSystemError(error)), jobs)
    this.files = new RotatingFiles(
      {
        directory: options.string('monclave_recorder'),
        name,
        suffix: RECORDING_SUFFIX,
        sizeOption: 'monclave_recorder_size',
        remedy: 'check the directory, or set monclave_recorder to another',
      },
      options,
      (why) => this.pause(why),
    )
  }

  /** Starts the recording and returns the initial state, like `initialMonitor`. */
  start(monmap: MonMap): MonitorState {
    this.beginFile()
    return this.tape.start(this.config, monmap)
  }

  /** Runs the core's `step` and records it. */
  readonly step = (state: MonitorState, event: MonitorEvent): StepResult => {
    if (this.tape.length >= BLOCK_BYTES_MAX) {
      this.endBlock()
      if (this.unsent.length >= Math.min(UNFLUSHED_BYTES_MAX, this.snapshotBytesMax / 2)) this.flush()
      // Advancing the snapshot with each block keeps the steps from outgrowing it, however busy the monitor is.
      for (let i = 0; i < CHUNKS_PER_BLOCK; i++) this.addSnapshotChunk()
    }
    if (this.isRotationDue(event) && this.snapshot === undefined && isBetweenJobs(state)) this.rotate(state)
    this.timer ??= setTimeout(() => this.flush(), FLUSH_MS)
    return this.tape.step(state, event)
  }

  /** Accounts for a message's size before its step runs, so that large messages do not push a file far beyond its size limit. */
  expect({ front, data }: RawMessage): void {
    this.tape.addMessageBytes(front.length + data.length)
  }

  close(): Promise<void> {
    while (this.snapshot !== undefined) this.addSnapshotChunk()
    this.flush()
    return this.files.close()
  }

  private isRotationDue(event: MonitorEvent): boolean {
    if (this.pausedUntilMs !== undefined) return event.awakeMs >= this.pausedUntilMs
    return (
      this.fileBytes >= 2 * this.snapshotBytesMax ||
      (this.retryAtMs !== undefined && event.awakeMs >= this.retryAtMs)
    )
  }

  private beginFile(): void {
    const { name, startedMs } = this.config
    this.fileBytes = 0
    this.files.begin()
    this.files.append([
      headBytes({ name, version: MONCLAVE_VERSION, startedMs, firstStep: this.tape.stepCount }),
    ])
  }

  private rotate(state: MonitorState): void {
    this.flush()
    this.pausedUntilMs = undefined
    this.retryAtMs = undefined
    this.neededBytes += this.files.currentBytes
    this.snapshot = { chunks: this.tape.cut(state), frames: [], bytes: 0 }
    this.beginFile()
    this.continueSnapshot()
  }

  /** Adds one snapshot chunk per iteration of the event loop, because a snapshot of a large cluster takes seconds. */
  private continueSnapshot(): void {
    this.addSnapshotChunk()
    if (this.snapshot !== undefined) setImmediate(() => this.continueSnapshot())
  }

  /**
   * Encodes the next chunk of the snapshot. The chunks are written only when all exist: an abandoned snapshot must not cause earlier files
   * to be deleted.
   */
  private addSnapshotChunk(): void {
    const { snapshot } = this
    if (snapshot === undefined) return
    const next = trySystemCall(() => snapshot.chunks.next())
    if (E.isLeft(next)) this.abandonSnapshot(next.left)
    else if (next.right.done === true) {
      this.snapshot = undefined
      this.neededBytes = 0
      this.retryMs = RETRY_MS_FIRST
      this.fileBytes += snapshot.bytes
      this.files.append([...snapshot.frames, frameBytes(FRAME.complete, Buffer.alloc(0), false)])
    } else {
      const frame = frameBytes(FRAME.piece, next.right.value, this.mayDeflate(next.right.value))
      snapshot.frames.push(frame)
      snapshot.bytes += frame.length
      if (snapshot.bytes > this.snapshotBytesMax)
        this.abandonSnapshot(
          `the monitor's state takes more than ${this.snapshotBytesMax} bytes: raise monclave_recorder_size`,
        )
    }
  }

  private abandonSnapshot(why: string): void {
    this.snapshot = undefined
    this.retryAtMs = awakeMs() + this.retryMs
    this.retryMs *= 2
    this.log(`the newest file of the recording can only be replayed after the one before it: ${why}`)
  }

  private endBlock(): void {
    const steps = this.tape.take()
    if (steps.length === 0) return
    const { unsent } = this
    const before = unsent.length
    writeFrame(unsent, FRAME.steps, steps, this.mayDeflate(steps))
    this.fileBytes += unsent.length - before
  }

  private flush(): void {
    clearTimeout(this.timer)
    this.timer = undefined
    this.endBlock()
    const { unsent, neededBytes, files } = this
    if (unsent.length === 0) return
    if (
      neededBytes === 0 ||
      neededBytes + files.currentBytes + unsent.length <= this.bytesMax - HEADERS_BYTES
    )
      this.send()
    else if (this.snapshot === undefined)
      this.pause(
        "cannot start a new file with a snapshot of the monitor's state: raise monclave_recorder_size",
        this.retryMs,
      )
    // The steps are held until the snapshot of their file is complete.
    else this.timer = setTimeout(() => this.flush(), FLUSH_MS)
  }

  private send(): void {
    const { unsent } = this
    const frames = unsent.rewind()
    this.unsent = this.spare ?? new Writer()
    this.spare = undefined
    this.files.append([frames], () => {
      if (frames.length <= 2 * UNFLUSHED_BYTES_MAX) this.spare = unsent
    })
  }

  private mayDeflate(payload: Buffer): boolean {
    const nowMs = awakeMs()
    const from = Math.max(this.deflatedUntilMs, nowMs - DEFLATE_BURST_BYTES_MAX / DEFLATED_BYTES_PER_MS)
    const until = from + payload.length / DEFLATED_BYTES_PER_MS
    this.deflatedUntilMs = Math.min(until, nowMs + FLUSH_MS)
    return until <= nowMs
  }

  private pause(why: string, ms = PAUSE_MS): void {
    this.neededBytes = Infinity
    this.tape.pause()
    this.unsent = new Writer()
    this.snapshot = undefined
    if (this.pausedUntilMs !== undefined) return
    this.pausedUntilMs = awakeMs() + ms
    const directory = this.config.options.string('monclave_recorder')
    this.log(`the recording in ${directory} pauses for ${ms / 1000} s: ${why}`)
  }
}
