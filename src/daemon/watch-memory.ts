/** Samples the process's memory usage for memory-policy.ts, and runs the actions that the policy returns. */
import { getHeapStatistics } from 'node:v8'
import * as E from 'fp-ts/lib/Either.js'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { cgroupLimitBytes } from '#io/os/cgroup-limit.ts'
import { privateBytes, startCollection, trimAllocator } from '#io/os/process-memory.ts'
import type { UnstampedEvent } from './event-queue.ts'
import { CHECK_INTERVAL_MS, exitReason, MemoryPolicy, type MemorySample } from './memory-policy.ts'
import type { MonitorSetup } from './setup.ts'

/** The cgroup's limit is read once per this many checks: it rarely changes, and reading it involves several files. */
const CGROUP_CHECKS = 10

/**
 * The usable fraction of the reported heap limit. V8 aborts when the old generation is full, but the reported limit includes the young
 * generation.
 */
const HEAP_USABLE = 0.75

const heapUse = (): Pick<MemorySample, 'heapBytes' | 'heapLimitBytes'> => {
  const heap = getHeapStatistics()
  return { heapBytes: heap.used_heap_size, heapLimitBytes: Math.floor(HEAP_USABLE * heap.heap_size_limit) }
}

const limitOrInfinity = (bytes: number): number => (bytes > 0 ? bytes : Infinity)

/** Releases memory once, at the operator's request. */
export const releaseMemory = async ({ kv, logger }: MonitorSetup): Promise<void> => {
  const dropped = await kv.dropCaches()
  if (E.isLeft(dropped)) logger.log('mon', 1, `cannot release memory: ${describeStoreError(dropped.left)}`)
  await startCollection()
  await trimAllocator()
}

/** Starts the periodic memory check; returns a function that stops it. */
export const watchMemory = (
  { options, kv, logger }: MonitorSetup,
  post: (event: UnstampedEvent) => void,
  exit: (reason: string) => void,
): (() => void) => {
  const policy = new MemoryPolicy()
  const optionBytes = limitOrInfinity(options.int('monclave_memory_limit'))
  const logFailure = (why: unknown): void => logger.log('mon', 1, `cannot release memory: ${String(why)}`)
  const tasks = {
    DropCaches: () => kv.dropCaches().then(E.mapLeft((error) => logFailure(describeStoreError(error)))),
    Collect: startCollection,
    Trim: trimAllocator,
  }
  // Each action runs only once at a time: if the disk hangs, more calls would occupy all threads of libuv's pool.
  const running = new Set<keyof typeof tasks>()
  let [checks, cgroupBytes] = [0, Infinity]
  const timer = setInterval(() => {
    if (checks++ % CGROUP_CHECKS === 0) cgroupBytes = limitOrInfinity(cgroupLimitBytes())
    const { shortage } = policy
    const sample = { bytes: privateBytes(), optionBytes, cgroupBytes, ...heapUse() }
    for (const action of policy.check(sample))
      if (action === 'Exit') exit(exitReason(sample))
      else if (!running.has(action)) {
        running.add(action)
        void tasks[action]()
          .catch(logFailure)
          .finally(() => running.delete(action))
      }
    if (policy.shortage !== shortage) post({ _tag: 'MemoryMeasured', shortage: policy.shortage })
  }, CHECK_INTERVAL_MS)
  return () => clearInterval(timer)
}
