/** Stderr and files as outputs of a LineWriter. All calls run in libuv's thread pool, as they may block on a disk or a reader. */
import * as E from 'fp-ts/lib/Either.js'
import { constants, write } from 'node:fs'
import { type FileHandle, open, stat } from 'node:fs/promises'
import { sharedMode } from '#io/os/file-mode.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import type { Output, WriteResult } from './line-writer.ts'

const STDERR = 2
const APPEND_FLAGS = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK

const errorToResult = (error: unknown): WriteResult =>
  error instanceof Error && 'code' in error && error.code === 'EAGAIN'
    ? E.right(0)
    : E.left(describeSystemError(error))

/** Writes to stderr. A write to stderr may block or fail with EAGAIN: any process that shares the descriptor can change its mode. */
export const STDERR_OUTPUT: Output = {
  write: (bytes) =>
    new Promise((resolve) => {
      write(STDERR, bytes, (error, count) => resolve(error === null ? E.right(count) : errorToResult(error)))
    }),
}

/** Opens a log file for appending. An existing file keeps its mode. */
const openLog = async (path: string, mode: number): Promise<FileHandle> => {
  const isNewFile = await stat(path).then(
    () => false,
    () => true,
  )
  const file = await open(path, APPEND_FLAGS, mode)
  const shared = sharedMode(mode)
  // Errors are ignored, so that logging works on file systems without permissions.
  if (isNewFile && shared !== undefined) await file.chmod(shared).catch(() => undefined)
  return file
}

/** Writes to one file, which stays open. If opening fails, it is retried at each write. */
export class FileOutput implements Output {
  private readonly mode: number
  private file: FileHandle | undefined
  private isStale = false

  constructor(mode: number) {
    this.mode = mode
  }

  async write(bytes: Buffer, path: string): Promise<WriteResult> {
    try {
      if (this.isStale) await this.close()
      this.file ??= await openLog(path, this.mode)
      return E.right((await this.file.write(bytes)).bytesWritten)
    } catch (error) {
      return errorToResult(error)
    }
  }

  /** Makes the next write reopen the path. */
  reopen(): void {
    this.isStale = true
  }

  async close(): Promise<void> {
    const { file } = this
    this.file = undefined
    this.isStale = false
    await file?.close()
  }
}

/** Appends to a file, opening and closing it for each write, so that any number of files can be used. */
export const appendTo = async (path: string, mode: number, bytes: Buffer): Promise<WriteResult> => {
  try {
    const file = await open(path, APPEND_FLAGS, mode)
    return E.right((await file.write(bytes).finally(() => file.close())).bytesWritten)
  } catch (error) {
    return errorToResult(error)
  }
}
