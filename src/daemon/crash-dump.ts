/**
 * Writes a crash report directory for a fatal error of a monitor, which Ceph's service `ceph-crash` posts to the cluster:
 * `ceph crash ls` shows it.
 *
 * Grammar: crash_dir/CRASH_ID/{meta, log, done}; meta is JSON, and done marks the other two as complete.
 * Source: ceph src/global/signal_handler.cc handle_fatal_signal; src/ceph-crash.in; src/pybind/mgr/crash/module.py, which takes
 *         the function name from between the parentheses of each backtrace line, and splits assert_msg at its fixed words.
 */
import { randomUUID } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import { hostname, machine, release, type, version } from 'node:os'
import { join } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { now } from '#io/os/clock.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { osRelease } from './metadata.ts'
import type { MonitorSetup } from './setup.ts'
import { isDoneWithin } from './timer.ts'

const DIRECTORY_MODE = 0o700
const FILE_MODE = 0o600
/** The timeout for writing a report, because the disk that caused the crash may also hang. */
const WRITE_TIMEOUT_MS = 5000

interface Crash {
  readonly error: unknown
  readonly entityName: string
  readonly cephVersion: string
  readonly timeMs: number
  readonly uuid: string
  /** The last lines of the log. */
  readonly log: string
}

/** Matches a line of a stack trace: `    at name (file:1:2)`, or the same without a name. */
const FRAME = /^\s+at (?:(.+) \((.*)\)|(.*))$/

interface Frame {
  readonly name: string
  readonly location: string
}

const parseStackFrames = (stack: string): readonly Frame[] =>
  stack.split('\n').flatMap((line) => {
    const [, name = 'anonymous', inner, bareLocation] = FRAME.exec(line) ?? []
    const location = inner ?? bareLocation
    return location === undefined ? [] : [{ name, location: location.replaceAll(' ', '_') }]
  })

const buildCrashMeta = (
  { error, entityName, cephVersion, timeMs }: Crash,
  id: string,
  timestamp: string,
): object => {
  const { message, stack = '' } = error instanceof Error ? error : new Error(String(error))
  const os = osRelease()
  const frames = parseStackFrames(stack)
  const topLocation = frames[0]?.location ?? ''
  return {
    crash_id: id,
    timestamp,
    process_name: 'ceph-mon',
    entity_name: entityName,
    ceph_version: cephVersion,
    monclave_version: MONCLAVE_VERSION,
    utsname_hostname: hostname(),
    utsname_sysname: type(),
    utsname_release: release(),
    utsname_version: version(),
    utsname_machine: machine(),
    os_name: os.get('NAME'),
    os_id: os.get('ID'),
    os_version_id: os.get('VERSION_ID'),
    os_version: os.get('VERSION'),
    assert_condition: message,
    assert_msg: `${topLocation} thread ${process.pid} time ${new Date(timeMs).toISOString()}\n: ${message}\n`,
    backtrace: frames.map(({ name, location }) => `(${name}) [${location}]`),
  }
}

/** Writes the crash report directory and returns its path. Rejects if `crashDir` is not writable. */
export const writeCrash = async (crashDir: string, crash: Crash): Promise<string> => {
  // The manager's crash module expects a timestamp with microseconds.
  const timestamp = new Date(crash.timeMs).toISOString().replace('Z', '000Z')
  const id = `${timestamp}_${crash.uuid}`
  const directory = join(crashDir, id)
  await mkdir(directory, { recursive: true, mode: DIRECTORY_MODE })
  const write = (name: string, text: string): Promise<void> =>
    writeFile(join(directory, name), text, { mode: FILE_MODE })
  await write('meta', `${JSON.stringify(buildCrashMeta(crash, id, timestamp), undefined, 4)}\n`)
  await write('log', crash.log)
  await write('done', '')
  return directory
}

/** Explains why `writeCrash` failed. Without Ceph's packages, the crash directory does not exist and its parent belongs to root. */
const describeCrashProblem = (crashDir: string, cause: unknown): string => {
  const isRefused = cause instanceof Error && 'code' in cause && cause.code === 'EACCES'
  const remedy = `; for the next one, run as root: install -d -o ${process.geteuid?.() ?? ''} ${shellQuote(crashDir)}`
  return `${describeSystemError(cause)}${isRefused ? remedy : ''}`
}

/** Logs an unexpected error with its stack, and the last lines of the log. */
export const logInternalError = (logger: MonitorSetup['logger'], error: unknown): void => {
  logger.error(error instanceof Error ? (error.stack ?? error.message) : String(error))
  logger.dump()
}

/** Writes the crash report, and logs its path or the reason why it could not be written. */
export const reportCrash = async (
  { logger, options }: Pick<MonitorSetup, 'logger' | 'options'>,
  cephVersion: string,
  error: unknown,
): Promise<void> => {
  const entityName = `mon.${options.identity.id}`
  const crash = { error, entityName, cephVersion, timeMs: now(), uuid: randomUUID(), log: logger.recent() }
  const crashDir = options.string('crash_dir')
  const fail = (why: string): void => logger.error(`no crash report in crash_dir '${crashDir}': ${why}`)
  if (crashDir === '') return
  const written = writeCrash(crashDir, crash).then(
    (path) => logger.error(`crash report: ${path}`),
    (cause: unknown) => fail(describeCrashProblem(crashDir, cause)),
  )
  if (!(await isDoneWithin(written, WRITE_TIMEOUT_MS))) fail('its disk does not respond')
}

/** The most reports that one run of a monitor leaves for errors that it survives. A client can repeat its request without end. */
const CAUGHT_REPORTS_MAX = 10

/** Returns a function that calls `report` once for each place at which a caught internal error has arisen. */
export const oncePerPlace = (report: (error: Error) => Promise<void>): ((stack: string) => void) => {
  const places = new Set<string>()
  return (stack) => {
    const place = parseStackFrames(stack)
      .map(({ location }) => location)
      .join()
    if (places.has(place) || places.size >= CAUGHT_REPORTS_MAX) return
    places.add(place)
    const error = Object.assign(new Error(stack.split('\n', 1).join()), { stack })
    // The report includes the lines that the same step logs after this one.
    queueMicrotask(() => void report(error))
  }
}
