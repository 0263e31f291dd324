/** Measures the process for memory-policy.ts, and runs its actions. */
import { getHeapStatistics } from 'node:v8'
import * as E from 'fp-ts/lib/Either.js'
import { describeStoreError } from '../store/kv.ts'
import type { UnstampedEvent } from './event-queue.ts'
import { CHECK_MS, exitReason, MemoryPolicy, type MemorySample } from './memory-policy.ts'
import { cgroupLimitBytes } from './os/cgroup-limit.ts'
import { privateBytes, startCollection, trimAllocator } from './os/process-memory.ts'
import type { MonitorSetup } from './setup.ts'

/** The cgroup's limit is read once in this many checks: it rarely changes, and takes several files to read. */
const CGROUP_CHECKS = 10

/** V8 aborts the process when its old objects reach their limit, and the limit that it reports includes the space for young ones. */
const HEAP_USABLE = 0.75

const heapUse = (): Pick<MemorySample, 'heapBytes' | 'heapLimitBytes'> => {
  const heap = getHeapStatistics()
  return { heapBytes: heap.used_heap_size, heapLimitBytes: Math.floor(HEAP_USABLE * heap.heap_size_limit) }
}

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
    if (checks++ % CGROUP_CHECKS === 0) cgroupBytes = limitOf(cgroupLimitBytes())
    const [beforeMs, { shortage }] = [usedMs, policy]
    usedMs = processorMs()
    const load = (usedMs - beforeMs) / CHECK_MS
    const sample = { bytes: privateBytes(), load, optionBytes, cgroupBytes, ...heapUse() }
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
