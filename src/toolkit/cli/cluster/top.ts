/**
 * `monclave top`: shows the monitors of a cluster in a terminal, updated every two seconds, until `q` or Ctrl-C. Without a
 * terminal it prints them once.
 *
 * The monitors record the commands that `top` sends in the audit log, so each update costs a commit. The status page causes no commits.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import { decodeJsonReply } from '#base/decode-json.ts'
import { printable } from '#base/text.ts'
import { describeSilence, queryAdminSocket } from '#io/admin/client.ts'
import { awakeMs } from '#io/os/clock.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import type { LocalCluster, LocalMonitor } from '#toolkit/launch/local-cluster.ts'
import { queryMonitorStatus, type MonitorStatus } from '#toolkit/launch/process/monitor-process.ts'

const STDIN = 0
const STDOUT = 1
const REFRESH_INTERVAL_MS = 2000
/** Timeout of the `health` command, which gets no reply without a quorum. */
const HEALTH_WAIT_S = 1
const SOCKET_TIMEOUT_MS = 2000
const COLUMNS_DEFAULT = 80
const ROWS_DEFAULT = 24

const Counters = t.type({
  mon: t.type({ num_sessions: t.number, num_elections: t.number }),
  paxos: t.type({ commit: t.number }),
})

/** State of the cluster at one moment. */
export interface Sample {
  /** When the sample was taken, by `awakeMs()`. */
  readonly atMs: number
  readonly health: string
  readonly monitors: readonly {
    readonly name: string
    readonly port: number
    readonly state: string
    /** Undefined while the monitor does not reply. */
    readonly status: MonitorStatus | undefined
    readonly counters: t.TypeOf<typeof Counters> | undefined
  }[]
}

const fetchCounters = async ({ adminSocket }: LocalMonitor): Promise<t.TypeOf<typeof Counters> | undefined> =>
  decodeJsonReply(
    Counters,
    await queryAdminSocket(adminSocket, { prefix: 'perf dump', format: 'json' }, SOCKET_TIMEOUT_MS)(),
  )

const takeSample = async ({ directory, monitors }: LocalCluster): Promise<Sample> => {
  const [health, ...monitorSamples] = await Promise.all([
    runQuorumCommand(directory, ['health'], { connectTimeoutS: HEALTH_WAIT_S }),
    ...monitors.map(async (monitor) => {
      const [status, counters] = await Promise.all([
        queryMonitorStatus(monitor, SOCKET_TIMEOUT_MS),
        fetchCounters(monitor),
      ])
      const state = status?.state ?? (await describeSilence(monitor.adminSocket))
      return { name: monitor.name, port: monitor.port, state, status, counters }
    }),
  ])
  return {
    atMs: awakeMs(),
    health: E.isRight(health) ? health.right.trim() : 'no quorum replies',
    monitors: monitorSamples,
  }
}

const COLUMN_TITLES = ['MONITOR', 'PORT', 'STATE', 'QUORUM', 'COMMITS', 'PER SECOND', 'ELECTIONS', 'SESSIONS']
const COLUMN_GAP = '  '

/** Returns the lines to display. Rates are computed since `previousSample`, if there is one. */
export const topLines = (sample: Sample, previousSample: Sample | undefined): readonly string[] => {
  const seconds = previousSample === undefined ? 0 : (sample.atMs - previousSample.atMs) / 1000
  const rows = sample.monitors.map(({ name, port, state, status, counters }, i) => {
    const commits = counters?.paxos.commit
    const previousCommits = previousSample?.monitors[i]?.counters?.paxos.commit
    const hasRate =
      commits !== undefined && previousCommits !== undefined && commits >= previousCommits && seconds > 0
    return [
      `mon.${name}`,
      String(port),
      state,
      status === undefined ? '' : `${status.quorum.length} of ${sample.monitors.length}`,
      String(commits ?? ''),
      hasRate ? ((commits - previousCommits) / seconds).toFixed(1) : '',
      String(counters?.mon.num_elections ?? ''),
      String(counters?.mon.num_sessions ?? ''),
    ]
  })
  const widths = COLUMN_TITLES.map((head, column) =>
    Math.max(head.length, ...rows.map((row) => row[column]?.length ?? 0)),
  )
  const line = (row: readonly string[]): string =>
    row
      .map((text, column) => text.padEnd(widths[column] ?? 0))
      .join(COLUMN_GAP)
      .trimEnd()
  // One line for each health check, aligned with the text of the first check.
  const health = printable([sample.health]).replaceAll(
    '; ',
    `\n${' '.repeat(sample.health.indexOf(' ') + 1)}`,
  )
  return [...health.split('\n'), '', line(COLUMN_TITLES), ...rows.map(line)]
}

const ENTER_ALTERNATE_SCREEN = '\x1b[?1049h\x1b[?25l'
const LEAVE_ALTERNATE_SCREEN = '\x1b[?25h\x1b[?1049l'
const CURSOR_HOME = '\x1b[H'
const CLEAR_TO_END_OF_LINE = '\x1b[K'
const CLEAR_TO_END_OF_SCREEN = '\x1b[J'
/** In raw mode the terminal passes Ctrl-C and Ctrl-D on as ordinary keys. */
const QUIT_KEYS = ['q', 'Q', '\x03', '\x04']

// Writes to stdout and ignores errors: the reader may have closed the pipe.
const write = (text: string): void => {
  E.tryCatch(() => writeSync(STDOUT, text), String)
}

/** Shows the monitors until the user quits. Returns the exit code: 1 when there was no quorum when the user quit. */
export const top = async (cluster: LocalCluster): Promise<number> => {
  let sample = await takeSample(cluster)
  if (isatty(STDOUT)) {
    const quit = listenForQuit()
    write(ENTER_ALTERNATE_SCREEN)
    let previousSample: Sample | undefined
    do {
      draw(topLines(sample, previousSample), cluster.directory)
      previousSample = sample
      if (await quit.within(REFRESH_INTERVAL_MS)) break
      sample = await takeSample(cluster)
    } while (!quit.isRequested())
    write(LEAVE_ALTERNATE_SCREEN)
    quit.end()
  } else write(`${topLines(sample, undefined).join('\n')}\n`)
  return sample.monitors.some(({ status }) => 2 * (status?.quorum.length ?? 0) > sample.monitors.length)
    ? 0
    : 1
}

const draw = (lines: readonly string[], directory: string): void => {
  const { columns, rows } = process.stdout
  const width = columns > 0 ? columns : COLUMNS_DEFAULT
  const height = rows > 0 ? rows : ROWS_DEFAULT
  const all = [`monclave top (q to quit)  ${printable([directory])}`, ...lines]
  // The bottom row stays empty, because the last line break moves the cursor there.
  const text = all
    .slice(0, height - 1)
    .map((line) => `${line.slice(0, width)}${CLEAR_TO_END_OF_LINE}\r\n`)
    .join('')
  write(`${CURSOR_HOME}${text}${CLEAR_TO_END_OF_SCREEN}`)
}

interface QuitListener {
  /** Resolves with true if the user quits within `ms`. */
  readonly within: (ms: number) => Promise<boolean>
  readonly isRequested: () => boolean
  readonly end: () => void
}

/** Waits for `q`, Ctrl-C, SIGTERM or a hangup of the terminal. */
const listenForQuit = (): QuitListener => {
  const quitController = new AbortController()
  const stop = (): void => quitController.abort()
  const onKey = (key: Buffer): void => {
    if (QUIT_KEYS.some((end) => key.includes(end))) stop()
  }
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  for (const signal of signals) process.on(signal, stop)
  const isStdinTty = isatty(STDIN)
  if (isStdinTty) {
    process.stdin.setRawMode(true)
    process.stdin.on('data', onKey)
  }
  return {
    within: (ms) =>
      new Promise((resolve) => {
        const done = (): void => {
          clearTimeout(timer)
          quitController.signal.removeEventListener('abort', done)
          resolve(quitController.signal.aborted)
        }
        const timer = setTimeout(done, ms)
        quitController.signal.addEventListener('abort', done)
        if (quitController.signal.aborted) done()
      }),
    isRequested: () => quitController.signal.aborted,
    end: () => {
      for (const signal of signals) process.off(signal, stop)
      if (!isStdinTty) return
      process.stdin.setRawMode(false)
      process.stdin.pause()
    },
  }
}
