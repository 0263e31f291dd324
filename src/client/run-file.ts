/**
 * Two files with which `monclave run` tells other commands about itself, in the cluster's folder: `monclave.pid` has its
 * process id while it runs, and `monclave.ready` exists from when all has been started until the cluster is being stopped. That file is
 * empty when the cluster can be used; else it says what is missing.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemError } from '../node/os/system-error.ts'
import { commandOf } from './process-table.ts'

const pidFile = (folder: string): string => join(folder, 'monclave.pid')
const readyFile = (folder: string): string => join(folder, 'monclave.ready')

/** The cluster runs without these files too: only the other commands need them. */
export const noteRunning = (folder: string): void => {
  systemError(() => rmSync(readyFile(folder), { force: true }))
  systemError(() => writeFileSync(pidFile(folder), `${process.pid}\n`))
}

export const noteReady = (folder: string): void => {
  systemError(() => writeFileSync(readyFile(folder), ''))
}

export const noteIncomplete = (folder: string, missing: string): void => {
  systemError(() => writeFileSync(readyFile(folder), missing))
}

export const noteStopping = (folder: string): void => {
  systemError(() => rmSync(readyFile(folder), { force: true }))
}

export const noteEnded = (folder: string): void => {
  noteStopping(folder)
  systemError(() => rmSync(pidFile(folder), { force: true }))
}

/** The process that runs the cluster in `folder`; undefined when there is none. */
export const runnerOf = (folder: string): number | undefined => {
  const text = systemError(() => readFileSync(pidFile(folder), 'utf8'))
  const pid = E.isRight(text) ? Number(text.right) : 0
  // A process that was killed leaves its file, and another program may have its id now.
  return Number.isInteger(pid) && pid > 0 && commandOf(pid)?.includes('monclave') === true ? pid : undefined
}

/** What the running cluster in `folder` lacks: empty when it can be used, undefined when it does not run or still starts. */
export const missingIn = (folder: string): string | undefined => {
  const text = systemError(() => readFileSync(readyFile(folder), 'utf8'))
  return runnerOf(folder) !== undefined && E.isRight(text) ? text.right : undefined
}

/** Whether `folder` has a cluster of `monclave run` that does not run. */
export const isStopped = (folder: string): boolean =>
  existsSync(join(folder, 'monmap')) && existsSync(join(folder, 'mon.a')) && runnerOf(folder) === undefined
