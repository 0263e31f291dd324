/** `monclave wait` and `monclave stop`, for a cluster that `monclave run` runs in the background or in another terminal. */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { shellQuote } from '#base/shell-quote.ts'
import { awakeMs } from '#io/os/clock.ts'
import { readStartupProblem } from '#toolkit/client/run-file.ts'
import { askLauncher, isLaunched } from '#toolkit/launch/control/launcher-socket.ts'
import { SHUTDOWN_MS } from '#toolkit/launch/process/process-tree.ts'

const POLL_INTERVAL_MS = 50
/** How long `monclave stop` waits. toolkit/launch/process/process-group.ts allows each kind of daemon ten seconds, and memstore more. */
const STOP_TIMEOUT_MS = 60_000 + SHUTDOWN_MS

type Print = (text: string) => void

/** Waits until pools can be created in the cluster, which need not exist yet; returns the exit code. */
export const awaitCluster = async (directory: string, seconds: number, print: Print): Promise<number> => {
  const deadlineMs = awakeMs() + seconds * 1000
  let wasRunning = false
  for (;;) {
    const isRunning = await isLaunched(directory)
    const startupProblem = isRunning ? readStartupProblem(directory) : undefined
    if (startupProblem === '') return 0
    if (startupProblem !== undefined) {
      print(`the cluster in ${directory} is not complete: ${startupProblem}`)
      return 1
    }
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

/** Stops the cluster and waits until its launcher is done; returns the exit code. */
export const stopCluster = async (directory: string, print: Print): Promise<number> => {
  if (!(await isLaunched(directory))) {
    print(`no cluster is running in ${directory}`)
    return 0
  }
  const reply = await askLauncher(directory, { prefix: 'stop' })
  const deadlineMs = awakeMs() + STOP_TIMEOUT_MS
  while (await isLaunched(directory)) {
    if (E.isLeft(reply) || awakeMs() >= deadlineMs) {
      print(
        E.isLeft(reply)
          ? reply.left
          : `the cluster in ${directory} has not stopped after ${STOP_TIMEOUT_MS / 1000} s`,
      )
      return 1
    }
    await sleep(POLL_INTERVAL_MS)
  }
  return 0
}
