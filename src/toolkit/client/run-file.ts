/**
 * `monclave run` publishes its state to other commands in two files in the cluster's directory. `monclave.pid` contains its
 * process id while it runs. `monclave.ready` exists from the end of startup to the beginning of shutdown; it is
 * empty when the cluster can be used, and otherwise describes what is missing.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createConnection } from 'node:net'
import { join } from 'node:path'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { commandLineOfPid } from './process-table.ts'

const pidFile = (directory: string): string => join(directory, 'monclave.pid')
const readyFile = (directory: string): string => join(directory, 'monclave.ready')

/**
 * Writes the pid file and deletes a stale ready file. All functions that write these files ignore errors: only other commands need these
 * files, not the cluster itself.
 */
export const markRunning = (directory: string): void => {
  trySystemCall(() => rmSync(readyFile(directory), { force: true }))
  trySystemCall(() => writeFileSync(pidFile(directory), `${process.pid}\n`))
}

export const markReady = (directory: string): void => {
  trySystemCall(() => writeFileSync(readyFile(directory), ''))
}

export const markIncomplete = (directory: string, startupProblem: string): void => {
  // A reader must not see the file before it has its text, because an empty file means that the cluster is ready.
  trySystemCall(() => replaceFileSync(readyFile(directory), startupProblem))
}

export const markStopping = (directory: string): void => {
  trySystemCall(() => rmSync(readyFile(directory), { force: true }))
}

export const markStopped = (directory: string): void => {
  markStopping(directory)
  trySystemCall(() => rmSync(pidFile(directory), { force: true }))
}

/** Returns the id of the process that runs the cluster in `directory`; undefined when there is none. */
export const launcherPidOf = (directory: string): number | undefined => {
  const text = trySystemCall(() => readFileSync(pidFile(directory), 'utf8'))
  const pid = E.isRight(text) ? Number(text.right) : 0
  // A process that was killed leaves a stale pid file, and the pid may have been reused.
  return Number.isInteger(pid) && pid > 0 && commandLineOfPid(pid)?.includes('monclave') === true
    ? pid
    : undefined
}

/**
 * Describes what is missing from the cluster in `directory`: empty when the cluster can be used, undefined when it is not running or is
 * still starting.
 */
export const readStartupProblem = (directory: string): string | undefined => {
  const text = trySystemCall(() => readFileSync(readyFile(directory), 'utf8'))
  return launcherPidOf(directory) !== undefined && E.isRight(text) ? text.right : undefined
}

const isListening = (path: string): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createConnection(path, () => {
      socket.destroy()
      resolve(true)
    }).on('error', () => resolve(false))
  })

/** Whether `directory` contains a local cluster that is not running. A cluster of the library has no pid file, only admin sockets. */
export const isStopped = async (directory: string): Promise<boolean> => {
  const names = E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync(directory)))
  if (!names.includes('monmap') || !names.includes('mon.a') || launcherPidOf(directory) !== undefined)
    return false
  const sockets = names.filter((name) => /^ceph-mon\..*\.asok$/.test(name))
  return !(await Promise.all(sockets.map((name) => isListening(join(directory, name))))).includes(true)
}
