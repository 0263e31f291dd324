/** The one place that reads the clocks. */
import koffi from 'koffi'

/** Milliseconds since 1970. */
export const now = (): number => Date.now()

/** Milliseconds on a monotonic clock that stops while the machine sleeps. */
export const awakeMs = (): number => performance.now()

/** Linux's monotonic clock that keeps running while the machine sleeps. Source: clock_gettime(2). */
const CLOCK_BOOTTIME = 7
const TIMESPEC_BYTES = 16

const bootClock = (): (() => number) => {
  // On the other systems that Node.js supports, its monotonic clock keeps running during sleep.
  if (process.platform !== 'linux') return awakeMs
  const read: (clock: number, time: Buffer) => number = koffi
    .load(null)
    .func('clock_gettime', 'int', ['int', 'void *'])
  const time = Buffer.alloc(TIMESPEC_BYTES)
  return () => {
    read(CLOCK_BOOTTIME, time)
    return Number(time.readBigInt64LE(0)) * 1e3 + Number(time.readBigInt64LE(8)) / 1e6
  }
}

/** Loaded on first use: the store configures koffi, which is impossible once koffi has loaded a library. */
let readBootMs: (() => number) | undefined

/** Milliseconds on a monotonic clock that keeps running while the machine sleeps. */
export const bootMs = (): number => {
  readBootMs ??= bootClock()
  return readBootMs()
}
