/** Exits this process without waiting for anything. */
import { isMainThread } from 'node:worker_threads'
import { loadLibrary } from './ffi.ts'

/**
 * Calls `_exit`, because `process.exit` waits for the calls in libuv's pool, and so for a whole compaction. In a worker thread,
 * `process.exit` stops only that thread, as the process belongs to the program that uses the library.
 */
export const exitAtOnce = (code: number): void => {
  if (!isMainThread) process.exit(code)
  const exit = loadLibrary(null).func('_exit', 'void', ['int']) as (code: number) => void
  exit(code)
}
