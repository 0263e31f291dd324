/**
 * Runs the daemon in the background. A Node.js process cannot fork, so the shell script `bin/ceph-mon` starts the daemon in
 * the background and waits for one word:
 *
 *   ready        the monitor runs, and the script ends
 *   no daemon    the command line or `ceph.conf` asks for none: the script starts it again in the foreground
 *   a number     the daemon's exit code, which the script returns too
 *
 * Until then the daemon uses the terminal and stderr of the script. Source: ceph src/common/Preforker.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import koffi from 'koffi'
import { closeSync, existsSync, readFileSync, rmSync, writeSync } from 'node:fs'
import { openShared } from './file-mode.ts'
import { redirectStderr } from './redirect-stderr.ts'
import { systemError } from './system-error.ts'

/** True in the background process until it has sent its word; its environment has the file descriptor for the word. */
export const isBackground = (env: Readonly<Record<string, string | undefined>>): boolean =>
  env['MONCLAVE_BACKGROUND'] !== undefined

/** Detaches the daemon from the terminal and tells the waiting script that it runs. */
export const reportReady = (): void => {
  const setsid = koffi.load(null).func('setsid', 'int', []) as () => number
  setsid()
  redirectStderr('/dev/null')
  tell('ready')
}

/** Tells the waiting script to do the work in the foreground. */
export const giveBack = (): void => tell('no daemon')

/** Tells the script, if it still waits, that this process ends. */
export const reportEnd = (code: number): void => tell(`${code}`)

// The environment records whether the word was sent, as the start script and the monitor's script each have a copy of this
// module. Afterwards the descriptor may belong to another file.
const tell = (word: string): void => {
  if (!isBackground(process.env)) return
  const fd = Number(process.env['MONCLAVE_BACKGROUND'])
  delete process.env['MONCLAVE_BACKGROUND']
  // The write fails when the script was killed.
  const written = systemError(() => writeSync(fd, word))
  if (E.isRight(written)) closeSync(fd)
}

/**
 * Writes the process id to `path`; the result removes the file, unless the next process has written its own there by
 * then. An empty path means no file.
 */
export const writePidFile = (path: string): (() => void) => {
  if (path === '') return () => undefined
  const file = openShared(path, 0o644)
  const text = `${process.pid}\n`
  writeSync(file, text)
  closeSync(file)
  return () => {
    if (existsSync(path) && readFileSync(path, 'utf8') === text) rmSync(path, { force: true })
  }
}
