/** Measures the process for memory-policy.ts, and runs its actions. */
import * as E from 'fp-ts/lib/Either.js'
import { describeStoreError } from '../store/kv.ts'
import type { UnstampedEvent } from './event-queue.ts'
import { CHECK_MS, exitReason, MemoryPolicy } from './memory-policy.ts'
import { privateBytes, startCollection, trimAllocator } from './os/process-memory.ts'
import type { MonitorSetup } from './setup.ts'

/** The limit of a cgroup rarely changes, and takes several files to read. */
const CGROUP_CHECKS = 10

const limitOf = (bytes: number): number => (bytes > 0 ? bytes : Infinity)

const processorMs = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** Returns a function that stops the measurements. */
export const watchMemory = (
  { options, kv, logger }: MonitorSetup,
  post: (event: UnstampedEvent) => void,
  exit: (reason: string) => void,
): (() => void) => {
  const policy = new MemoryPolicy()
  const optionBytes = limitOf(options.int('monclave_memory_limit'))
  const failed = (why: unknown): void => logger.log('mon', 1, `cannot release memory: ${String(why)}`)
  const tasks = {
    DropCaches: () => kv.dropCaches().then(E.mapLeft((error) => failed(describeStoreError(error)))),
    Collect: startCollection,
    Trim: trimAllocator,
  }
  // While the disk hangs, further calls would occupy all threads of libuv's pool.
  const running = new Set<keyof typeof tasks>()
  let [checks, cgroupBytes, usedMs] = [0, Infinity, processorMs()]
  const timer = setInterval(() => {
    if (checks++ % CGROUP_CHECKS === 0) cgroupBytes = limitOf(process.constrainedMemory())
    const [beforeMs, { shortage }] = [usedMs, policy]
    usedMs = processorMs()
    const sample = { bytes: privateBytes(), load: (usedMs - beforeMs) / CHECK_MS, optionBytes, cgroupBytes }
    for (const action of policy.check(sample))
      if (action === 'Exit') exit(exitReason(sample))
      else if (!running.has(action)) {
        running.add(action)
        void tasks[action]()
          .catch(failed)
          .finally(() => running.delete(action))
      }
    if (policy.shortage !== shortage) post({ _tag: 'MemoryMeasured', shortage: policy.shortage })
  }, CHECK_MS)
  return () => clearInterval(timer)
}
