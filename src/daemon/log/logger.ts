/**
 * The monitor's own log, in the format of Ceph's daemons. Each line carries time, thread and level, and goes to the configured outputs: the
 * log file, stderr, syslog, journald and Graylog. The last lines up to a subsystem's memory log level are also gathered in memory, for
 * `log dump` and for the log of a process that exits on a failed assertion.
 *
 * Levels: -1 is an error, and shown to the user who started the daemon; 0 is always written; N is written when the first
 * number of debug_<subsystem> is at least N, and gathered when the second is.
 *
 * Limits: Lines are cut after LINE_CHARS_MAX. Control characters are written as `\x0a`.
 * Source: ceph src/log/Log.cc, src/log/SubsystemMap.h.
 */
import { lastItems } from '#base/ordered.ts'
import { inspect } from 'node:util'
import { oneLine } from '#base/text.ts'
import type { Options } from '#ceph/config/options.ts'
import { now } from '#io/os/clock.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { LOG_SUBSYSTEMS } from '#monitor/core/effect.ts'
import { LineWriter } from './line-writer.ts'
import { FileOutput, STDERR_OUTPUT } from './outputs.ts'
import { SOCKET_PATHS, Receivers } from './receivers.ts'

export interface Logger {
  /** Whether a line of this level is written or gathered; if not, its text need not be built. */
  readonly shouldGather: (subsystem: string, level: number) => boolean
  /** The highest level that is written or gathered for any of LOG_SUBSYSTEMS (mon, paxos, auth). */
  readonly levelMax: () => number
  readonly log: (subsystem: string, level: number, text: string) => void
  /** Logs at level -1; each line of the text becomes one line of the log. */
  readonly error: (text: string) => void
  /** Applies new options; reopens the file when its path has changed. */
  readonly configure: (options: Options) => void
  /** Reopens the file after logrotate has moved it away. */
  readonly reopen: () => void
  /** Writes the gathered lines into the log. */
  readonly dump: () => void
  /** Returns the gathered lines. */
  readonly recent: () => string
  /** Writes a text to stderr unchanged, keeping its order relative to the log lines on stderr. */
  readonly toStderr: (text: string) => void
  /** Waits, at most a few seconds, until all lines logged so far have been written to the file and to stderr. */
  readonly flush: () => Promise<void>
  /** Stops writing to stderr, as the daemon is now in the background. */
  readonly detach: () => void
  /** Flushes and closes the outputs, and reports how many lines were dropped. */
  readonly close: () => Promise<void>
}

interface Entry {
  readonly time: number
  readonly subsystem: string
  readonly level: number
  readonly text: string
}

export const LINE_CHARS_MAX = 4096

const MODE = 0o644
// The thread id in each line, as in Ceph. This monitor has one thread, and prints the process id instead.
const THREAD = process.pid.toString(16).padStart(12, '0')

/** Formats milliseconds since 1970 as `2026-11-23T00:00:00.000+0000`. */
export const logTime = (ms: number): string => new Date(ms).toISOString().replace('Z', '+0000')

/** Formats the structured fields of a line, as in `peer=mon.1 seq=5n`. */
export const printFields = (fields: Readonly<Record<string, unknown>>): string =>
  Object.entries(fields)
    .map(
      ([name, value]) =>
        `${name}=${typeof value === 'string' ? value : inspect(value, { breakLength: Infinity })}`,
    )
    .join(' ')

const print = ({ time, level, text }: Entry): string =>
  `${logTime(time)} ${THREAD} ${String(level).padStart(2)} ${text}`

/** Creates a logger. If the log file cannot be opened, the error is reported on stderr and the monitor continues. */
export const createLogger = (initial: Options, socketPaths?: typeof SOCKET_PATHS): Logger => {
  // An output's error is logged like any other error, and is written to stderr even if logging to stderr is off.
  const report = (text: string): void => {
    log('none', -1, text)
    if (!options.bool('log_to_stderr') && !options.bool('err_to_stderr')) sink.toStderr(`${text}\n`)
  }
  const sink = createSink(initial, report)
  const receivers = new Receivers(report, socketPaths)
  const recent: Entry[] = []
  let options = initial
  let levels = new Map<string, readonly [written: number, gathered: number]>()
  let levelMax: number | undefined

  const levelsOf = (subsystem: string): readonly [number, number] => {
    const known = levels.get(subsystem)
    if (known !== undefined) return known
    const [written = 0, gathered = written] = options.string(`debug_${subsystem}`).split('/').map(Number)
    levels.set(subsystem, [written, gathered])
    return [written, gathered]
  }

  const write = (entry: Entry): void => {
    const line = print(entry)
    sink.write(`${line}\n`, entry.level < 0)
    sendToReceivers(receivers, options, entry, line)
  }

  const recentEntries = (): readonly Entry[] => lastItems(recent, options.int('log_max_recent'))

  const shouldGather = (subsystem: string, level: number): boolean =>
    level <= Math.max(...levelsOf(subsystem))

  const log = (subsystem: string, level: number, text: string): void => {
    if (!shouldGather(subsystem, level)) return
    const entry = { time: now(), subsystem, level, text: oneLine(text, LINE_CHARS_MAX) }
    if (level <= levelsOf(subsystem)[0]) write(entry)
    recent.push(entry)
    const max = options.int('log_max_recent')
    // Old entries are removed in bulk: removing one at a time would copy the array for each line.
    if (recent.length > 2 * max) recent.splice(0, recent.length - max)
  }

  const error = (text: string): void => {
    const endsWithNewline = text.endsWith('\n')
    for (const line of (endsWithNewline ? text.slice(0, -1) : text).split('\n')) log('none', -1, line)
    // As in Ceph, an empty line follows a text that ends with a newline; it is not an entry of its own.
    if (endsWithNewline) sink.write('\n', true)
  }

  return {
    ...sink,
    shouldGather,
    levelMax: () => (levelMax ??= Math.max(...LOG_SUBSYSTEMS.flatMap(levelsOf))),
    log,
    error,
    configure: (next) => {
      options = next
      levels = new Map()
      levelMax = undefined
      sink.configure(next)
    },
    dump: () => {
      const entries = recentEntries()
      error('--- begin dump of recent events ---')
      for (const entry of entries) write(entry)
      error('--- end dump of recent events ---')
    },
    recent: () => recentEntries().map(print).concat('').join('\n'),
    close: () => receivers.close().then(sink.close),
  }
}

const SYSLOG_USER_INFO = (1 << 3) | 6

/** Maps a log level to journald's severity. */
const severityOf = (level: number): number =>
  level < 0 ? 3 : level === 0 ? 4 : level < 5 ? 5 : level < 10 ? 6 : 7

/**
 * Sends a line to syslog, journald and Graylog, as configured. Source: ceph src/log/Log.cc Log::_flush, src/common/Journald.cc, Graylog.cc.
 */
const sendToReceivers = (receivers: Receivers, options: Options, entry: Entry, line: string): void => {
  const { time, subsystem, level, text } = entry
  const isOutputEnabled = (output: string): boolean =>
    options.bool(`log_to_${output}`) || (level < 0 && options.bool(`err_to_${output}`))
  if (isOutputEnabled('syslog')) receivers.syslog(SYSLOG_USER_INFO, line)
  if (isOutputEnabled('journald'))
    receivers.journal(severityOf(level), {
      CEPH_SUBSYS: subsystem,
      TIMESTAMP: BigInt(Math.round(time * 1000)) * 1000n,
      CEPH_PRIO: level,
      THREAD: process.pid.toString(16).padStart(16, '0'),
      MESSAGE: text,
    })
  if (isOutputEnabled('graylog'))
    receivers.graylog(options.string('log_graylog_host'), options.int('log_graylog_port'), {
      host: options.string('host') || options.identity.host,
      short_message: text,
      timestamp: time / 1000,
      _thread: process.pid,
      _level: level,
      _subsys_name: subsystem,
      _fsid: options.string('fsid'),
      _logger: 'dlog',
    })
}

/** The log's file and stderr. */
interface Sink extends Pick<Logger, 'configure' | 'reopen' | 'detach' | 'toStderr' | 'flush' | 'close'> {
  readonly write: (line: string, isError: boolean) => void
}

const createSink = (initial: Options, report: (text: string) => void): Sink => {
  const stderr = new LineWriter(STDERR_OUTPUT, report)
  let options = initial
  let attached = true
  let file: { readonly path: string; readonly output: FileOutput; readonly writer: LineWriter } | undefined

  const toStderr = (text: string): void => {
    if (attached) stderr.write('stderr', text)
  }

  const closeFile = async (): Promise<void> => {
    if (file === undefined) return
    const { path, output, writer } = file
    file = undefined
    await writer.end()
    // Not awaited: the disk may hang.
    output.close().catch((error: unknown) => report(`problem closing ${path}: ${describeSystemError(error)}`))
  }

  // A new path gets a new writer, as the previous writer may be blocked.
  const configure = (next: Options): void => {
    options = next
    const path = options.bool('log_to_file') ? options.string('log_file') : ''
    if (path === (file?.path ?? '')) return
    void closeFile()
    if (path === '') return
    const output = new FileOutput(MODE)
    file = { path, output, writer: new LineWriter(output, report) }
    file.writer.write(path, '')
  }

  configure(initial)
  return {
    toStderr,
    write: (line, isError) => {
      file?.writer.write(file.path, line)
      // An empty line belongs to the preceding entry, and gets no prefix.
      const prefix = line === '\n' ? '' : options.string('log_stderr_prefix')
      if (options.bool('log_to_stderr') || (isError && options.bool('err_to_stderr')))
        toStderr(`${prefix}${line}`)
    },
    configure,
    reopen: () => {
      file?.output.reopen()
      file?.writer.write(file.path, '')
    },
    detach: () => {
      attached = false
    },
    flush: async () => {
      await file?.writer.flush()
      await stderr.flush()
    },
    // Lines dropped from the file are reported on stderr, and vice versa.
    close: async () => {
      await stderr.end()
      await closeFile()
      await stderr.flush()
    },
  }
}
