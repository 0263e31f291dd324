/**
 * Writes one monitor's files in the recording directory. They are written in the background, so that a slow disk delays no step, and only
 * the monitor's user can read them.
 *
 * Limits: `bytesMax` bytes in FILES_MAX files, of which the oldest are removed first; at most BACKLOG_BYTES_MAX wait for the disk.
 */
import { type FileHandle, mkdir, open, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { fileName, parseFileName } from '../replay/file.ts'
import { describeSystemError } from './os/system-error.ts'

const FILES_MAX = 256
const BACKLOG_BYTES_MAX = 64 << 20
const FILE_MODE = 0o600
const DIRECTORY_MODE = 0o700

interface RecordingFile {
  readonly number: number
  bytes: number
}

export class RecorderFiles {
  /** The size of the newest file, including queued writes. */
  currentBytes = 0
  private readonly directory: string
  private readonly name: string
  private readonly bytesMax: number
  private readonly onProblem: (why: string) => void
  /** Oldest first. */
  private files: RecordingFile[] = []
  /** The open file; undefined after an error, until the next file is started. */
  private handle: FileHandle | undefined
  private backlogBytes = 0
  private lastOperation: Promise<void> = Promise.resolve()

  constructor(directory: string, name: string, bytesMax: number, onProblem: RecorderFiles['onProblem']) {
    this.directory = directory
    this.name = name
    this.bytesMax = bytesMax
    this.onProblem = onProblem
  }

  /** Begins the next file. */
  begin(): void {
    this.currentBytes = 0
    this.enqueue(async () => {
      await this.closeFile()
      await mkdir(this.directory, { recursive: true, mode: DIRECTORY_MODE })
      this.files = await this.list()
      const number = (this.files.at(-1)?.number ?? 0) + 1
      this.handle = await open(this.pathOf(number), 'ax', FILE_MODE)
      this.files.push({ number, bytes: 0 })
    })
  }

  /**
   * Appends to the current file. After an error, nothing may be appended until the next file is started. `onWritten` is called when the
   * memory of `parts` may be reused.
   */
  append(parts: readonly Buffer[], onWritten?: () => void): void {
    const length = parts.reduce((sum, part) => sum + part.length, 0)
    this.currentBytes += length
    if (this.currentBytes > this.bytesMax)
      this.onProblem(
        `the newest file alone needs more than ${this.bytesMax} bytes: raise monclave_recorder_size`,
      )
    else if (this.backlogBytes > BACKLOG_BYTES_MAX)
      this.onProblem('the disk is too slow for the recording: use a faster one')
    else {
      this.backlogBytes += length
      this.enqueue(async () => {
        await this.write(parts, length).finally(() => (this.backlogBytes -= length))
        onWritten?.()
      })
    }
  }

  /** Closes the file; resolves when all appended data has been written. */
  close(): Promise<void> {
    this.enqueue(() => this.closeFile())
    return this.lastOperation
  }

  private enqueue(work: () => Promise<void>): void {
    this.lastOperation = this.lastOperation.then(work).catch(async (error: unknown) => {
      this.onProblem(
        `${describeSystemError(error)}: check the directory, or set monclave_recorder to another`,
      )
      // The error has already been reported.
      await this.closeFile().catch(() => undefined)
    })
  }

  private async write(parts: readonly Buffer[], length: number): Promise<void> {
    const { files, handle } = this
    const current = files.at(-1)
    if (handle === undefined || current === undefined) return
    current.bytes += length
    const isFull = (): boolean =>
      files.length > FILES_MAX || files.reduce((sum, file) => sum + file.bytes, 0) > this.bytesMax
    while (files.length > 1 && isFull()) await rm(this.pathOf(files.shift()?.number ?? 0), { force: true })
    const { bytesWritten } = await handle.writev([...parts])
    // A write that fills the disk returns a short count without an error; the next write reports the error.
    if (bytesWritten < length) await handle.writeFile(Buffer.concat(parts).subarray(bytesWritten))
  }

  private async closeFile(): Promise<void> {
    const { handle } = this
    this.handle = undefined
    await handle?.close()
  }

  private async list(): Promise<RecordingFile[]> {
    const files: RecordingFile[] = []
    for (const file of (await readdir(this.directory)).sort()) {
      const { name, number = 0 } = parseFileName(file) ?? {}
      if (name === this.name) files.push({ number, bytes: (await stat(this.pathOf(number))).size })
    }
    return files
  }

  private pathOf(number: number): string {
    return join(this.directory, fileName(this.name, number))
  }
}
