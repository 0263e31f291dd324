/**
 * A thread that runs monitors for a program that calls `startCluster({ inProcess: true })`, one after another. For its
 * orders see MonitorThread.
 */
import { parentPort, workerData } from 'node:worker_threads'
import { GATE, type Gate, IS_FREE, type ThreadOrder } from '../launch/monitor-order.ts'
import { runOrder } from './run-order.ts'

// Only MonitorThread starts this thread, and it passes the gate.
const gate = workerData as Gate

const AGAIN_MS = 10

/**
 * Emits SIGTERM here, as threads get no signals. Repeats it until the monitor has a handler: before that, its store may be
 * half open.
 */
const end = (): void => {
  if (!process.emit('SIGTERM', 'SIGTERM')) setTimeout(end, AGAIN_MS)
}

parentPort?.on('message', (order: ThreadOrder) => {
  if (order === 'end') end()
  else if (order === 'wait') Atomics.wait(gate, 0, GATE.closed)
  else
    void runOrder(order).then((code) => {
      if (code !== 0) process.exit(code)
      parentPort?.postMessage(IS_FREE)
    })
})
