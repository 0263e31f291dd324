/**
 * The entry point of a pooled child process of `startCluster`, which runs one monitor at a time: see ReusedProcess. It exits when
 * its parent exits or when a monitor fails.
 *
 * It is built as a CommonJS script, which Node.js starts faster than a module.
 */
import { rmSync } from 'node:fs'
import { exitAtOnce } from '#io/os/exit-at-once.ts'
import { redirectStderr } from '#io/os/redirect-stderr.ts'
import { sizeThreadPool } from '#io/os/thread-pool.ts'
import { wakeOnParentExit } from '#io/os/wake-on-parent-exit.ts'
import { IS_FREE, LOG_MODE, type StartRequest } from './monitor-request.ts'
import { runRequest } from './run-request.ts'

/** The number of retries for removing the cluster's directory: the other monitors stop at the same time and may still write to it. */
const REMOVE_TRIES = 10

let currentRequest: StartRequest | undefined
/** Path of the current log file; initially the log of the monitor for which this process was started. */
let [, , log] = process.argv

sizeThreadPool()
process.on('disconnect', () => {
  if (currentRequest?.isTemporary === true)
    rmSync(currentRequest.directory, { recursive: true, force: true, maxRetries: REMOVE_TRIES })
  exitAtOnce(1)
})
wakeOnParentExit()
process.on('message', (request: StartRequest) => void serve(request))

const serve = async (request: StartRequest): Promise<void> => {
  currentRequest = request
  if (request.log !== log) redirectStderr(request.log, LOG_MODE)
  log = request.log
  const code = await runRequest(request)
  // The process is not reused after a failure, whose cause might also make the next monitor fail.
  if (code !== 0) exitAtOnce(code)
  currentRequest = undefined
  process.send?.(IS_FREE)
}
