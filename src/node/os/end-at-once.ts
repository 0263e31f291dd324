/** Ends this process without waiting for anything. */
import koffi from 'koffi'
import { isMainThread } from 'node:worker_threads'

/**
 * `process.exit` waits for the calls in libuv's pool, and so for a whole compaction. A thread ends with `process.exit`: the
 * process is its user's.
 */
export const endAtOnce = (code: number): void => {
  if (!isMainThread) process.exit(code)
  const exit = koffi.load(null).func('_exit', 'void', ['int']) as (code: number) => void
  exit(code)
}
