/** The system's clocks: wall-clock time, monotonic time with and without suspend, and thread CPU time. */
import { loadLibrary } from './ffi.ts'

/** Wall-clock time, in milliseconds since 1970. It may jump at any time, so durations are measured with `awakeMs`. */
export const now = (): number => Date.now()

/** Milliseconds on a monotonic clock that stops while the machine is suspended. */
export const awakeMs = (): number => performance.now()

/** Returns the current wall-clock time, and the wall-clock time at which `awakeMs` was 0. */
export const startOfClocks = (): { readonly startedMs: number; readonly awakeOriginMs: number } => {
  const startedMs = now()
  return { startedMs, awakeOriginMs: startedMs - awakeMs() }
}

/** Linux's clock ids. Source: clock_gettime(2). */
const CLOCK_THREAD_CPUTIME_ID = 3
const CLOCK_BOOTTIME = 7
const TIMESPEC_BYTES = 16

const openClock = (clock: number): (() => number) => {
  const read: (clock: number, time: Buffer) => number = loadLibrary(null).func('clock_gettime', 'int', [
    'int',
    'void *',
  ])
  const time = Buffer.alloc(TIMESPEC_BYTES)
  return () => {
    read(clock, time)
    return Number(time.readBigInt64LE(0)) * 1e3 + Number(time.readBigInt64LE(8)) / 1e6
  }
}

/** Returns a reader for a Linux clock. libc is loaded on first use. */
const linuxClock = (clock: number): (() => number) => {
  if (process.platform !== 'linux') return awakeMs
  let read: (() => number) | undefined
  return () => (read ??= openClock(clock))()
}

/**
 * Milliseconds on a monotonic clock that keeps running while the machine is suspended (CLOCK_BOOTTIME). Outside Linux, Node's own
 * monotonic clock behaves this way.
 */
export const bootMs = linuxClock(CLOCK_BOOTTIME)

/** Milliseconds of CPU time that this thread has used. On systems other than Linux, elapsed time is used instead. */
export const threadCpuMs = linuxClock(CLOCK_THREAD_CPUTIME_ID)
