/** The size of libuv's thread pool in a monitor's process. */

/** The threads that io/rocksdb/read-scheduler.ts assumes to be available. */
const STORE_THREADS = 4
/** One thread each for stderr, the log file, the cluster log's files and the recorder, whose single pending operation may block forever. */
const OUTPUT_THREADS = 4

/**
 * Sets the pool size. Must be called before the pool is first used, when libuv reads UV_THREADPOOL_SIZE. Source: libuv src/threadpool.c
 * init_threads.
 */
export const sizeThreadPool = (): void => {
  process.env['UV_THREADPOOL_SIZE'] ??= `${STORE_THREADS + OUTPUT_THREADS}`
}
