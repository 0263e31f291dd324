/** The one place that reads the clocks. */
import koffi from 'koffi'

/** The time of day, in milliseconds since 1970. It may be set at any time: durations are measured by `awakeMs`. */
export const now = (): number => Date.now()

/** Milliseconds on a monotonic clock that stops while the machine sleeps. */
export const awakeMs = (): number => performance.now()

/** The time of day now, and when `awakeMs` was 0. */
export const startOfClocks = (): { readonly startedMs: number; readonly awakeOriginMs: number } => {
  const startedMs = now()
  return { startedMs, awakeOriginMs: startedMs - awakeMs() }
}

/** Linux's clock ids. Source: clock_gettime(2). */
const CLOCK_THREAD_CPUTIME_ID = 3
const CLOCK_BOOTTIME = 7
const TIMESPEC_BYTES = 16

const openClock = (clock: number): (() => number) => {
  const read: (clock: number, time: Buffer) => number = koffi
    .load(null)
    .func('clock_gettime', 'int', ['int', 'void *'])
  const time = Buffer.alloc(TIMESPEC_BYTES)
  return () => {
    read(clock, time)
    return Number(time.readBigInt64LE(0)) * 1e3 + Number(time.readBigInt64LE(8)) / 1e6
  }
}

/** Loaded on first use: the store configures koffi, which is impossible once koffi has loaded a library. */
const linuxClock = (clock: number): (() => number) => {
  if (process.platform !== 'linux') return awakeMs
  let read: (() => number) | undefined
  return () => (read ??= openClock(clock))()
}

/**
 * Milliseconds on a monotonic clock that keeps running while the machine sleeps. On systems other than Linux, the clock of Node.js does so.
 */
export const bootMs = linuxClock(CLOCK_BOOTTIME)

/** Milliseconds of processor time that this thread has used. On systems other than Linux, elapsed time is used instead. */
export const threadMs = linuxClock(CLOCK_THREAD_CPUTIME_ID)
