/** Measures this process's memory usage, and returns unused memory to the system without a long pause. */
import { readFileSync } from 'node:fs'
import * as O from 'fp-ts/lib/Option.js'
import { loadLibrary } from './ffi.ts'

/**
 * Returns the resident anonymous memory, which excludes the shared mappings of the executable and its libraries. Source:
 * proc_pid_status(5).
 */
export const privateBytes = (): number => {
  // Falls back to the RSS: only Linux has this file, and it cannot be opened while all file descriptors are in use.
  const status = O.toUndefined(O.tryCatch(() => readFileSync('/proc/self/status', 'latin1')))
  const kib = /^RssAnon:\s+(\d+)/m.exec(status ?? '')?.[1]
  return kib === undefined
    ? O.getOrElse(() => 0)(O.tryCatch(() => process.memoryUsage.rss()))
    : 1024 * Number(kib)
}

/** Looks up a native function; undefined if this process lacks it, as musl lacks `malloc_trim`. */
const nativeFunction = (name: string, result: string, args: string[]) =>
  O.toUndefined(O.tryCatch(() => loadLibrary(null).func(name, result, args)))

/**
 * Binds the native functions. Node.js exports V8's functions for addons: its doc/api/addons.md, "Linking to libraries included with
 * Node.js".
 */
const loadNative = () => ({
  isolate: nativeFunction('_ZN2v87Isolate10GetCurrentEv', 'void *', []),
  pressure: nativeFunction('_ZN2v87Isolate26MemoryPressureNotificationENS_19MemoryPressureLevelE', 'void', [
    'void *',
    'int',
  ]),
  trim: nativeFunction('malloc_trim', 'int', ['size_t']),
})

let native: ReturnType<typeof loadNative> | undefined

const callInThreadPool = (
  call: NonNullable<ReturnType<typeof nativeFunction>>,
  ...args: unknown[]
): Promise<unknown> => new Promise((resolve) => void call.async(...args, resolve))

const MODERATE_PRESSURE = 1

/**
 * Starts a garbage collection that compacts and shrinks the heap. It marks incrementally, whereas `gc()` would stop the monitor for
 * a time that grows with the heap. Source: V8 include/v8-isolate.h Isolate::MemoryPressureNotification, which another thread may call.
 */
export const startCollection = async (): Promise<void> => {
  const { isolate, pressure } = (native ??= loadNative())
  if (isolate !== undefined && pressure !== undefined)
    await callInThreadPool(pressure, isolate(), MODERATE_PRESSURE)
}

/** Returns the free pages of the C library's allocator to the system. Source: malloc_trim(3). */
export const trimAllocator = async (): Promise<void> => {
  const { trim } = (native ??= loadNative())
  if (trim !== undefined) await callInThreadPool(trim, 0)
}
