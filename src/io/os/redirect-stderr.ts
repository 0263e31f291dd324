/** Redirects a process's stderr to a file. */
import { closeSync, openSync } from 'node:fs'
import { loadLibrary } from './ffi.ts'

const STDERR = 2

/**
 * Appends all further stderr output of this process, including crash output, to the file at `path`.
 *
 * Errors: throws when the file cannot be opened. Source: dup2(2).
 */
export const redirectStderr = (path: string, mode?: number): void => {
  const dup2 = loadLibrary(null).func('dup2', 'int', ['int', 'int']) as (from: number, to: number) => number
  const fd = openSync(path, 'a', mode)
  dup2(fd, STDERR)
  closeSync(fd)
}
