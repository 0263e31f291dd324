/** `monclave wait` and `monclave stop`, for a cluster that `monclave run` runs in the background or in another terminal. */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { shellQuote } from '#base/shell-quote.ts'
import { awakeMs } from '#io/os/clock.ts'
import { askLauncher, findLauncher, readinessProblem } from '#toolkit/launch/control/launcher-socket.ts'
import { SHUTDOWN_MS } from '#toolkit/launch/process/process-tree.ts'

const POLL_INTERVAL_MS = 50
/** How long `monclave stop` waits. toolkit/launch/process/process-group.ts allows each kind of daemon ten seconds, and memstore more. */
const STOP_TIMEOUT_MS = 60_000 + SHUTDOWN_MS

type Outcome = Promise<E.Either<string, unknown>>

/** Waits until pools can be created in the cluster, which need not exist yet. Errors: a message for the user. */
export const awaitCluster = async (directory: string, seconds: number): Outcome => {
  const deadlineMs = awakeMs() + seconds * 1000
  let wasRunning = false
  for (;;) {
    const found = await findLauncher(directory)
    const launched = E.isRight(found) ? found.right : undefined
    const problem = launched && readinessProblem(launched)
    if (launched !== undefined && problem === undefined) return E.right(undefined)
    if (launched?.phase === 'incomplete') return E.left(problem ?? '')
    if (wasRunning && E.isRight(found) && launched === undefined)
      return E.left(`the cluster in ${directory} has stopped`)
    wasRunning ||= launched !== undefined
    if (awakeMs() >= deadlineMs)
      return E.flatMap(found, () =>
        E.left(
          launched === undefined
            ? `no cluster is running in ${directory} after ${seconds} s; start one with: monclave run --dir ${shellQuote(directory)}`
            : `the cluster in ${directory} is not ready after ${seconds} s; see the logs there`,
        ),
      )
    await sleep(POLL_INTERVAL_MS)
  }
}

/** Stops the cluster and waits until its launcher is done. Errors: a message for the user. */
export const stopCluster = async (directory: string, print: (text: string) => void): Outcome => {
  const found = await findLauncher(directory)
  if (E.isLeft(found)) return found
  if (found.right === undefined) return E.right(void print(`no cluster is running in ${directory}`))
  const { pid, phase } = found.right
  const reply = phase === 'stopping' ? found : await askLauncher(directory, { prefix: 'stop' })
  const deadlineMs = awakeMs() + STOP_TIMEOUT_MS
  while (!E.exists((now?: { pid: number }) => now?.pid !== pid)(await findLauncher(directory))) {
    if (E.isLeft(reply)) return reply
    if (awakeMs() >= deadlineMs)
      return E.left(`the cluster in ${directory} has not stopped after ${STOP_TIMEOUT_MS / 1000} s`)
    await sleep(POLL_INTERVAL_MS)
  }
  return E.right(undefined)
}
