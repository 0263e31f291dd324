/** monclave_memory_limit: a monitor that needs too much ends in order, before the kernel kills it or an OSD beside it. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type * as V8 from 'node:v8'
import { runInNewContext } from 'node:vm'

const CHECK_MS = 250
/** Memory that was collected takes a moment to return to the system. */
const CHECKS_ABOVE_MAX = 4
const MIB = 1 << 20

/** Without the program's own file and libraries, which processes share. Source: proc_pid_status(5). */
const privateBytes = (): number =>
  process.platform === 'linux'
    ? 1024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1])
    : process.memoryUsage.rss()

const collectGarbage = (): void => {
  // Loaded only now, as it would slow down each start; `require` has no types.
  const { setFlagsFromString } = createRequire(import.meta.url)('node:v8') as typeof V8
  setFlagsFromString('--expose-gc')
  runInNewContext('gc()')
}

/** Calls `end` when the memory stays above the limit although the garbage was collected. Returns what stops the watch. */
export const limitMemory = (bytesMax: number, end: (why: string) => void): (() => void) => {
  if (bytesMax === 0) return () => undefined
  let checksAbove = 0
  const timer = setInterval(() => {
    const bytes = privateBytes()
    checksAbove = bytes > bytesMax ? checksAbove + 1 : 0
    if (checksAbove === 1) collectGarbage()
    if (checksAbove === CHECKS_ABOVE_MAX)
      end(
        `this monitor needs ${Math.ceil(bytes / MIB)} MiB, and monclave_memory_limit is ${Math.floor(bytesMax / MIB)} MiB: raise the limit`,
      )
  }, CHECK_MS)
  return () => clearInterval(timer)
}
