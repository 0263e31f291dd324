/** `monclave wait` and `monclave stop`, for a cluster that `monclave run` runs in the background or in another terminal. */
import { setTimeout as sleep } from 'node:timers/promises'
import { shellQuote } from '../../../base/shell-quote.ts'
import { awakeMs } from '../../../node/os/clock.ts'
import { readStartupProblem, launcherPidOf } from '../../../client/run-file.ts'

const POLL_INTERVAL_MS = 100
/** How long `monclave stop` waits. launch/process/process-group.ts allows each kind of daemon ten seconds to stop. */
const STOP_TIMEOUT_MS = 60_000

type Print = (text: string) => void

/** Waits until pools can be created in the cluster, which need not exist yet; returns the exit code. */
export const awaitCluster = async (directory: string, seconds: number, print: Print): Promise<number> => {
  const deadlineMs = awakeMs() + seconds * 1000
  let wasRunning = false
  for (;;) {
    const startupProblem = readStartupProblem(directory)
    if (startupProblem === '') return 0
    if (startupProblem !== undefined) {
      print(`the cluster in ${directory} is not complete: ${startupProblem}`)
      return 1
    }
    const isRunning = launcherPidOf(directory) !== undefined
    if (wasRunning && !isRunning) {
      print(`the cluster in ${directory} has stopped`)
      return 1
    }
    wasRunning = isRunning
    if (awakeMs() >= deadlineMs) {
      print(
        isRunning
          ? `the cluster in ${directory} is not ready after ${seconds} s; see the logs there`
          : `no cluster is running in ${directory} after ${seconds} s; start one with: monclave run --dir ${shellQuote(directory)}`,
      )
      return 1
    }
    await sleep(POLL_INTERVAL_MS)
  }
}

/** Stops the cluster and waits until its launcher has exited; returns the exit code. */
export const stopCluster = async (directory: string, print: Print): Promise<number> => {
  const launcherPid = launcherPidOf(directory)
  if (launcherPid === undefined) {
    print(`no cluster is running in ${directory}`)
    return 0
  }
  process.kill(launcherPid, 'SIGTERM')
  const deadlineMs = awakeMs() + STOP_TIMEOUT_MS
  while (launcherPidOf(directory) === launcherPid) {
    if (awakeMs() >= deadlineMs) {
      print(
        `the cluster in ${directory} has not stopped after ${STOP_TIMEOUT_MS / 1000} s: process ${launcherPid}`,
      )
      return 1
    }
    await sleep(POLL_INTERVAL_MS)
  }
  return 0
}
