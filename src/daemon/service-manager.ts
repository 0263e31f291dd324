/**
 * Notifies systemd (Type=notify) when the monitor is ready, when its status changes and when it stops; with WatchdogSec it also sends
 * keep-alive pings. Does nothing unless NOTIFY_SOCKET is set in the environment.
 *
 * A monitor is ready when it listens, with or without a quorum: the first monitors of a cluster wait for the others, which
 * may be on machines that start later, and that is not an error. The status line shows whether there is a quorum.
 *
 * Source: systemd sd_notify(3), sd_watchdog_enabled(3).
 */
import * as E from 'fp-ts/lib/Either.js'
import { oneLine } from '#base/text.ts'
import { sendDatagram } from '#io/os/datagram.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { quorumNames } from '#monitor/operator/status/mon-status.ts'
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
  /** Sends the final status. */
  readonly ended: (reason: string) => void
}

/** Returns the watchdog ping interval of process `pid`, in milliseconds; undefined if systemd expects no pings. */
export const watchdogIntervalMs = (env: Environment, pid: number): number | undefined => {
  const microseconds = Number(env['WATCHDOG_USEC'])
  const isForOtherProcess = Number(env['WATCHDOG_PID'] ?? pid) !== pid
  const isWatchdogEnabled = microseconds > 0 && microseconds < INFINITY_USEC && !isForOtherProcess
  // Pings are sent twice as often as required.
  return isWatchdogEnabled ? Math.min(microseconds / 2000, TIMER_MS_MAX) : undefined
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
 * Notifies the service manager that started this process, if there is one, that the monitor is ready. `reportError` is called only for the
 * first in a series of failures to reach the service manager.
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
      notify(`STATUS=stopped: ${oneLine(reason, STATUS_CHARS_MAX)}`)
    },
  }
}
