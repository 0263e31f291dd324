/**
 * Writes the files of a monitor's recording or trace. They are written in the background, so that a slow disk delays no step, and only
 * the monitor's user can read them.
 *
 * Limits: `bytesMax` bytes in FILES_MAX files, of which the oldest are removed first; at most BACKLOG_BYTES_MAX wait for the disk.
 */
import { type FileHandle, mkdir, open, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { numberedFile, parseNumberedFile } from '#base/numbered-file.ts'
import type { Options } from '#ceph/config/options.ts'
import { describeSystemError, unlessMissing } from '#io/os/system-error.ts'

const FILES_MAX = 256
const BACKLOG_BYTES_MAX = 64 << 20
const FILE_MODE = 0o600
const DIRECTORY_MODE = 0o700

interface NumberedFile {
  readonly number: number
  bytes: number
}

interface Layout {
  readonly directory: string
  /** The monitor's name. */
  readonly name: string
  readonly suffix: string
  /** The option that limits the total size. */
  readonly sizeOption: string
  /** What the operator can do about an error of the file system. */
  readonly remedy: string
}

export class RotatingFiles {
  /** The size of the newest file, including queued writes. */
  currentBytes = 0
  options: Options
  private readonly layout: Layout
  private readonly onProblem: (why: string) => void
  /** Oldest first. */
  private files: NumberedFile[] = []
  /** The open file; undefined after an error, until the next file is started. */
  private handle: FileHandle | undefined
  private backlogBytes = 0
  private lastOperation: Promise<void> = Promise.resolve()

  constructor(layout: Layout, options: Options, onProblem: RotatingFiles['onProblem']) {
    this.layout = layout
    this.options = options
    this.onProblem = onProblem
  }

  get bytesMax(): number {
    return this.options.int(this.layout.sizeOption)
  }

  /** Whether no data waits for the disk. */
  get isIdle(): boolean {
    return this.backlogBytes === 0
  }

  /** Begins the next file. */
  begin(): void {
    this.currentBytes = 0
    this.enqueue(async () => {
      await this.closeFile()
      await mkdir(this.layout.directory, { recursive: true, mode: DIRECTORY_MODE })
      this.files = await this.list()
      // Each attempt on a full disk leaves an empty file. FILES_MAX of them would displace all others.
      if (this.files.at(-1)?.bytes === 0)
        await rm(this.pathOf(this.files.pop()?.number ?? 0), { force: true })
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
        `the newest file alone needs more than ${this.bytesMax} bytes: raise ${this.layout.sizeOption}`,
      )
    else if (this.backlogBytes > BACKLOG_BYTES_MAX) this.onProblem('the disk is too slow: use a faster one')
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
      this.onProblem(`${describeSystemError(error)}: ${this.layout.remedy}`)
      // The error has already been reported.
      await this.closeFile().catch(() => undefined)
    })
  }

  private async write(parts: readonly Buffer[], length: number): Promise<void> {
    const { files, handle } = this
    const current = files.at(-1)
    if (handle === undefined || current === undefined) return
    // A removed file keeps its space as long as it is open.
    if ((await handle.stat()).nlink === 0) {
      this.onProblem('its newest file was removed')
      return this.closeFile()
    }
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

  private async list(): Promise<NumberedFile[]> {
    const files: NumberedFile[] = []
    for (const file of (await readdir(this.layout.directory)).sort()) {
      const { name, number = 0 } = parseNumberedFile(file, this.layout.suffix) ?? {}
      const stats = name === this.layout.name ? await unlessMissing(stat(this.pathOf(number))) : undefined
      if (stats !== undefined) files.push({ number, bytes: stats.size })
    }
    return files
  }

  private pathOf(number: number): string {
    return join(this.layout.directory, numberedFile(this.layout.name, number, this.layout.suffix))
  }
}
