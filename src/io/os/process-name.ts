/**
 * Sets the name by which tools find this process: `ceph-mon` instead of `node`. Ceph's logrotate configuration sends SIGHUP to all
 * processes of that name, so the name must be set only after a handler for this signal is installed.
 *
 * The process is named after its main thread, which must be the caller. command-line.ts changes the arguments. A process that has switched
 * users may not write /proc/self/comm, but may still call this function.
 *
 * Source: ceph src/logrotate.conf; pthread_setname_np(3).
 */
import { loadLibrary } from './ffi.ts'

export const nameProcess = (name: string): void => {
  if (process.platform !== 'linux') return
  const library = loadLibrary(null)
  const self = library.func('pthread_self', 'size_t', []) as () => number
  const setName = library.func('pthread_setname_np', 'int', ['size_t', 'str']) as (
    thread: number,
    name: string,
  ) => number
  setName(self(), name)
}
