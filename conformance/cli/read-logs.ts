/** Groups ceph-mon log files by monitor, and extracts their election and Paxos steps. */
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { Converter } from '../ceph-log/convert.ts'
import { EntryReader, parseMicroseconds, type Entry } from '../ceph-log/entry.ts'
import type { LoggedStep } from '../ceph-log/step.ts'
import { DEBUG_LEVELS, Survey } from '../ceph-log/survey.ts'
import { linesOf, catchReadError } from './read-lines.ts'

/** The time range to read, from --since and --until. Units: microseconds since 1970. */
export interface Period {
  readonly since: number
  readonly until: number
}

export interface MonitorLog {
  readonly name: string
  readonly rank: number
  /** The monitor's log files, oldest first. */
  readonly files: readonly string[]
  readonly survey: Survey
}

const DEBUG_SETTINGS = Object.entries(DEBUG_LEVELS)
  .map(([option, level]) => `${option} = ${level}`)
  .join(', ')

async function* entriesOf(
  files: readonly string[],
  { since, until }: Period,
): AsyncGenerator<readonly Entry[]> {
  const isUnbounded = since === -Infinity && until === Infinity
  // Threads read the clock before they log, so timestamps are not strictly ordered. Filtering each line by time would leave gaps.
  let hasBegun = false
  for (const file of files) {
    const reader = new EntryReader(file)
    for await (const lines of linesOf(file)) {
      const entries = reader.read(lines)
      if (reader.firstUnreadableLine !== undefined)
        await Promise.reject(
          new Error(
            `line ${reader.firstUnreadableLine} is not JSON with a field "log" or "MESSAGE"; save the log as plain text`,
          ),
        )
      const times = isUnbounded ? [] : entries.map(({ time }) => parseMicroseconds(time))
      const begin: number = isUnbounded || hasBegun ? 0 : times.findIndex((time) => time >= since)
      const end = times.findIndex((time) => time > until)
      hasBegun = begin >= 0
      if (hasBegun) yield entries.slice(begin, end < 0 ? undefined : end)
      if (end >= 0) return
    }
  }
}

/** A log file, the name of the monitor that wrote it, and the time of the first line that names the monitor. */
interface LogFile {
  readonly file: string
  readonly name: string
  readonly time: number
}

/** Identifies the monitor that has written a file; undefined if no line in it names a monitor. */
const identifyLogFile = async (file: string): Promise<LogFile | undefined> => {
  for await (const entries of entriesOf([file], { since: -Infinity, until: Infinity }))
    for (const entry of entries)
      if ('name' in entry) return { file, name: entry.name, time: parseMicroseconds(entry.time) }
  return undefined
}

/**
 * Matches the file name of a monitor's log, `ceph-mon.NAME.log`. The same directory contains the logs of other daemons, which may be large.
 */
const MONITOR_FILE = /\bmon\./

const logFilesInDirectory = async (
  directory: string,
  print: (text: string) => void,
): Promise<E.Either<string, readonly LogFile[]>> => {
  const names = (await readdir(directory, { withFileTypes: true }))
    .filter((entry) => entry.isFile() || entry.isSymbolicLink())
    .map(({ name }) => name)
    .sort()
  const monitorFiles = names.filter((name) => MONITOR_FILE.test(name))
  const logFiles: LogFile[] = []
  for (const file of (monitorFiles.length > 0 ? monitorFiles : names).map((name) => join(directory, name))) {
    const read = stat(file).then((stats) => (stats.isFile() ? identifyLogFile(file) : undefined))
    const logFile = await catchReadError(file, read.then(E.right))
    if (E.isLeft(logFile)) return logFile
    if (logFile.right === undefined) print(`${file}: no lines of a ceph-mon, left out`)
    else logFiles.push(logFile.right)
  }
  return logFiles.length > 0
    ? E.right(logFiles)
    : E.left(
        `${directory}: has no log of a ceph-mon; specify the files or the directory they are in, such as /var/log/ceph/FSID under cephadm`,
      )
}

/** The log files that a command-line argument refers to: a single file, or the files in a directory. */
const logFilesAt = async (
  path: string,
  print: (text: string) => void,
): Promise<E.Either<string, readonly LogFile[]>> => {
  const stats = await stat(path)
  if (stats.isDirectory()) return logFilesInDirectory(path, print)
  if (!stats.isFile())
    return E.left(`${path}: not a file (a pipe cannot be read twice); save it to a file first`)
  const logFile = await identifyLogFile(path)
  if (logFile !== undefined) return E.right([logFile])
  if (stats.size > 0)
    return E.left(`${path}: not the log of a ceph-mon; it must log to a file, with ${DEBUG_SETTINGS}`)
  // The newest file is empty right after a log rotation.
  print(`${path}: empty, left out`)
  return E.right([])
}

const surveyLog = async (
  name: string,
  files: readonly string[],
  period: Period,
): Promise<E.Either<string, MonitorLog>> => {
  const survey = new Survey()
  for await (const entries of entriesOf(files, period))
    for (const entry of entries) {
      if ('name' in entry && entry.name !== name)
        return E.left(
          `${entry.place.file}:${entry.place.line}: a line of mon.${entry.name} in the log of mon.${name}; give each monitor its own file`,
        )
      survey.addEntry(entry)
    }
  const [missingOptions, where] = [survey.missingOptions(), files.join(', ')]
  if (survey.name === undefined)
    return E.left(`${where}: no lines between --since and --until; leave this log out`)
  if (missingOptions.length > 0)
    return E.left(
      `${where}: no lines of ${missingOptions.join(', ')} at the level needed; log with ${DEBUG_SETTINGS}`,
    )
  if (survey.rank === undefined) return E.left(`${where}: mon.${name} has no rank in this log; omit it`)
  return E.right({ name, rank: survey.rank, files, survey })
}

/**
 * Surveys the monitors' logs in these files and directories, and returns them sorted by rank. Errors: a message about the first file that
 * cannot be read, is not a monitor's log, or was written with too low debug levels.
 */
export const surveyLogs = async (
  paths: readonly string[],
  period: Period,
  print: (text: string) => void,
): Promise<E.Either<string, readonly MonitorLog[]>> => {
  const logFiles: LogFile[] = []
  for (const path of paths) {
    const found = await catchReadError(path, logFilesAt(path, print))
    if (E.isLeft(found)) return found
    for (const one of found.right) {
      const duplicate = logFiles.find(({ name, time }) => name === one.name && time === one.time)
      if (duplicate !== undefined)
        return E.left(`${one.file}: the same log as ${duplicate.file}; give it once`)
      logFiles.push(one)
    }
  }
  if (logFiles.length === 0)
    return E.left(`${paths.join(', ')}: empty; the monitors must log to files, with ${DEBUG_SETTINGS}`)
  const logs: MonitorLog[] = []
  for (const name of new Set(logFiles.map((one) => one.name))) {
    const files = logFiles
      .filter((one) => one.name === name)
      .sort((a, b) => a.time - b.time)
      .map(({ file }) => file)
    const log = await catchReadError(files.join(', '), surveyLog(name, files, period))
    if (E.isLeft(log)) return log
    const other = logs.find(({ rank }) => rank === log.right.rank)
    if (other !== undefined)
      return E.left(
        `mon.${other.name} and mon.${name} both have rank ${other.rank}; use logs of one cluster and, with --since or --until, of one monmap`,
      )
    print(`mon.${name}, rank ${log.right.rank}: ${files.join(', ')}`)
    logs.push(log.right)
  }
  return E.right(logs.sort((a, b) => a.rank - b.rank))
}

/** The second pass over a log, after `surveyLogs`: yields its election and Paxos steps. */
export async function* stepsOf(
  { files }: MonitorLog,
  period: Period,
  converter: Converter,
): AsyncGenerator<readonly LoggedStep[]> {
  for await (const entries of entriesOf(files, period)) {
    for (const entry of entries) converter.take(entry)
    yield converter.drain()
  }
  converter.end()
  yield converter.drain()
}
