/**
 * The entry point of a worker thread of `startCluster({ inProcess: true })`, which runs one monitor at a time. For its
 * requests see MonitorThread.
 */
import { parentPort, workerData } from 'node:worker_threads'
import { GATE, type Gate, IS_FREE, type ThreadRequest } from './monitor-request.ts'
import { runRequest } from './run-request.ts'

// The cast is safe: only MonitorThread starts this thread, and it passes a `Gate` as `workerData`.
const gate = workerData as Gate

const RETRY_MS = 10

/**
 * Emits SIGTERM in this thread, as worker threads receive no signals. Retries until the monitor has installed its handler: until then, its
 * store may be half open.
 */
const stopMonitor = (): void => {
  if (!process.emit('SIGTERM', 'SIGTERM')) setTimeout(stopMonitor, RETRY_MS)
}

parentPort?.on('message', (request: ThreadRequest) => {
  if (request === 'end') stopMonitor()
  else if (request === 'wait') Atomics.wait(gate, 0, GATE.closed)
  else
    void runRequest(request).then((code) => {
      if (code !== 0) process.exit(code)
      parentPort?.postMessage(IS_FREE)
    })
})
