/**
 * Kills processes and deletes directories that this process leaves behind when it exits without cleaning up, as after SIGKILL.
 *
 * The watchdog is a shell in a session of its own, which runs while there is something to clean up. It reads the current list
 * as a line from a pipe. The pipe closes when this process exits; if the last list is not empty, the shell passes it to
 * toolkit/cli/watchdog-main.ts.
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { Socket } from 'node:net'
import { inPackage } from '#io/package-path.ts'

const PROGRAM = inPackage('dist/cli/watchdog-main.cjs')
const SCRIPT = 'list=; while read -r line; do list=$line; done; [ -z "$list" ] || exec "$0" "$1" "$list"'

/** A process id, the absolute path of a directory, the id of a run, or the id of a process that must save its data. */
type Entry = number | string | { readonly run: string } | { readonly shutdown: number }

const cleanupEntries = new Set<Entry>()
let watchdog: ChildProcess | undefined

const startWatchdog = (): ChildProcess => {
  // The environment is empty, as NODE_OPTIONS may refer to files that exist only in the user's working directory.
  const child = spawn('/bin/sh', ['-c', SCRIPT, process.execPath, PROGRAM], {
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: '/',
    detached: true,
    env: { LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'] },
  })
  // Ignore errors: the cluster also works without its watchdog.
  child.on('error', () => undefined)
  child.stdin.on('error', () => undefined)
  child.unref()
  if (child.stdin instanceof Socket) child.stdin.unref()
  return child
}

const sendList = (): void => {
  if (cleanupEntries.size > 0) {
    watchdog ??= startWatchdog()
    watchdog.stdin?.write(`${JSON.stringify([...cleanupEntries])}\n`)
  } else {
    watchdog?.stdin?.end('\n')
    watchdog = undefined
  }
}

const registerCleanup = (entry: Entry): (() => void) => {
  cleanupEntries.add(entry)
  sendList()
  return () => {
    cleanupEntries.delete(entry)
    sendList()
  }
}

/** Registers `child` and its descendants to be killed if this process exits first. */
export const killOnExit = (child: ChildProcess): void => {
  if (child.pid !== undefined) child.once('exit', registerCleanup(child.pid))
}

/** Registers a daemon to be resumed and shut down if this process exits before the returned function is called. */
export const shutDownOnExit = (pid: number): (() => void) => registerCleanup({ shutdown: pid })

/** Registers the processes of a run to be killed if this process exits before the returned function is called. */
export const killRunOnExit = (id: string): (() => void) => registerCleanup({ run: id })

/** Registers `directory`, an absolute path, to be deleted if this process exits before the returned function is called. */
export const deleteOnExit = (directory: string): (() => void) => registerCleanup(directory)
