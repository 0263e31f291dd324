/** The size of libuv's pool in a monitor's process. */

/** The threads that store/read-scheduler.ts assumes to be available. */
const STORE_THREADS = 4
/** Stderr, the log file, the cluster log's files and the recorder: each has one operation at a time, which may never return. */
const OUTPUT_THREADS = 4

/** Must be called before the first use of the pool, when libuv reads the variable. Source: libuv src/threadpool.c init_threads. */
export const sizeThreadPool = (): void => {
  process.env['UV_THREADPOOL_SIZE'] ??= `${STORE_THREADS + OUTPUT_THREADS}`
}
