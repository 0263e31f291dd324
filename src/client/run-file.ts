/**
 * `monclave run` publishes its state to other commands in two files in the cluster's directory. `monclave.pid` contains its
 * process id while it runs. `monclave.ready` exists from the end of startup to the beginning of shutdown; it is
 * empty when the cluster can be used, and otherwise describes what is missing.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemError } from '../node/os/system-error.ts'
import { commandOf } from './process-table.ts'

const pidFile = (directory: string): string => join(directory, 'monclave.pid')
const readyFile = (directory: string): string => join(directory, 'monclave.ready')

/** Errors are ignored here and below: only other commands need these files, not the cluster itself. */
export const noteRunning = (directory: string): void => {
  systemError(() => rmSync(readyFile(directory), { force: true }))
  systemError(() => writeFileSync(pidFile(directory), `${process.pid}\n`))
}

export const noteReady = (directory: string): void => {
  systemError(() => writeFileSync(readyFile(directory), ''))
}

export const noteIncomplete = (directory: string, missing: string): void => {
  systemError(() => writeFileSync(readyFile(directory), missing))
}

export const noteStopping = (directory: string): void => {
  systemError(() => rmSync(readyFile(directory), { force: true }))
}

export const noteEnded = (directory: string): void => {
  noteStopping(directory)
  systemError(() => rmSync(pidFile(directory), { force: true }))
}

/** The process that runs the cluster in `directory`; undefined when there is none. */
export const runnerOf = (directory: string): number | undefined => {
  const text = systemError(() => readFileSync(pidFile(directory), 'utf8'))
  const pid = E.isRight(text) ? Number(text.right) : 0
  // A process that was killed leaves its file, and another program may have its id now.
  return Number.isInteger(pid) && pid > 0 && commandOf(pid)?.includes('monclave') === true ? pid : undefined
}

/** What the running cluster in `directory` lacks: empty when it can be used, undefined when it is not running or is still starting. */
export const missingIn = (directory: string): string | undefined => {
  const text = systemError(() => readFileSync(readyFile(directory), 'utf8'))
  return runnerOf(directory) !== undefined && E.isRight(text) ? text.right : undefined
}

/** Whether `directory` has a cluster of `monclave run` that does not run. */
export const isStopped = (directory: string): boolean =>
  existsSync(join(directory, 'monmap')) &&
  existsSync(join(directory, 'mon.a')) &&
  runnerOf(directory) === undefined
