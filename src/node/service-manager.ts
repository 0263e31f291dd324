/**
 * A monitor that runs as a systemd service (Type=notify) notifies systemd when it is ready, of its status, and when it stops;
 * with WatchdogSec also that it is still alive. Without NOTIFY_SOCKET in the environment it does none of this.
 *
 * A monitor is ready when it listens, with or without a quorum: the first monitors of a cluster wait for the others, which
 * may be on machines that start later, and that is not an error. Their status shows it.
 *
 * Source: systemd sd_notify(3), sd_watchdog_enabled(3).
 */
import * as E from 'fp-ts/lib/Either.js'
import { oneLine } from '../base/text.ts'
import type { MonitorState } from '../monitor/state.ts'
import { quorumNames } from '../monitor/status/mon-status.ts'
import { sendDatagram } from './os/datagram.ts'
import { TIMER_MS_MAX } from './timer.ts'

const STATUS_CHARS_MAX = 500
/** WATCHDOG_USEC of a service without a limit. Source: systemd src/basic/time-util.h USEC_INFINITY. */
const INFINITY_USEC = 2 ** 64

type Environment = Readonly<Record<string, string | undefined>>

/** The part of a monitor's state that is reported to systemd. */
type ReportedState = Pick<MonitorState, 'phase' | 'quorum' | 'monmap'>

export interface ServiceManager {
  /** Reports the monitor's status, if that has changed. */
  readonly stepped: (before: ReportedState, after: ReportedState) => void
  readonly stopping: () => void
  /** Sends the last report. */
  readonly ended: (reason: string) => void
}

/** How often process `pid` reports that it is alive, in milliseconds; undefined when systemd does not expect that. */
export const watchdogIntervalMs = (env: Environment, pid: number): number | undefined => {
  const microseconds = Number(env['WATCHDOG_USEC'])
  const isOther = Number(env['WATCHDOG_PID'] ?? pid) !== pid
  const isDue = microseconds > 0 && microseconds < INFINITY_USEC && !isOther
  // Twice as often as required.
  return isDue ? Math.min(microseconds / 2000, TIMER_MS_MAX) : undefined
}

/** The status line, such as `leader, quorum a,b of a,b,c`. */
export const describeStatus = (state: ReportedState): string => {
  const { phase, monmap } = state
  const members = quorumNames(state)
  return members.length === 0
    ? `${phase}, no quorum of ${monmap.ranks.join()}`
    : `${phase}, quorum ${members.join()} of ${monmap.ranks.join()}`
}

/**
 * Notifies the service manager that started this process, if there is one, that the monitor is ready. `reportError` is called with the
 * first of consecutive failures to reach the service manager.
 */
export const notifyReady = (
  env: Environment,
  state: ReportedState,
  reportError: (why: string) => void,
): ServiceManager | undefined => {
  const path = env['NOTIFY_SOCKET'] ?? ''
  if (path === '') return undefined
  let isReachable = true
  const notify = (...lines: readonly string[]): void => {
    const sent = sendDatagram(path, lines.join('\n'))
    if (E.isLeft(sent) && isReachable) reportError(sent.left)
    isReachable = E.isRight(sent)
  }
  notify('READY=1', `STATUS=${describeStatus(state)}`)
  const everyMs = watchdogIntervalMs(env, process.pid)
  const watchdogTimer = everyMs === undefined ? undefined : setInterval(() => notify('WATCHDOG=1'), everyMs)
  watchdogTimer?.unref()
  return {
    stepped: (before, after) => {
      if (before.phase !== after.phase || before.quorum !== after.quorum)
        notify(`STATUS=${describeStatus(after)}`)
    },
    stopping: () => notify('STOPPING=1'),
    ended: (reason) => {
      clearInterval(watchdogTimer)
      notify(`STATUS=ended: ${oneLine(reason, STATUS_CHARS_MAX)}`)
    },
  }
}
