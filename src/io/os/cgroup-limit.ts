/** The memory limit of this process's cgroup. bin/ceph-mon reads the same files to set V8's heap limit. */
import { readFileSync } from 'node:fs'
import * as O from 'fp-ts/lib/Option.js'

const readText = (path: string): string | undefined =>
  O.toUndefined(O.tryCatch(() => readFileSync(path, 'latin1')))

/**
 * Returns the limit in bytes; without a limit, 0 or a number larger than any memory size. With cgroup v1 the files are read directly,
 * because `process.constrainedMemory()` also considers the soft limit, which a process may exceed. A container sees its own cgroup at the
 * root.
 *
 * Source: Linux Documentation/admin-guide/cgroup-v1/memory.rst, "Soft limits".
 */
export const cgroupLimitBytes = (read = readText): number => {
  const path = /^\d+:memory:(.*)$/m.exec(read('/proc/self/cgroup') ?? '')?.[1]
  if (path === undefined) return process.constrainedMemory()
  const readLimit = (cgroup: string): string | undefined =>
    read(`/sys/fs/cgroup/memory${cgroup}/memory.limit_in_bytes`)
  return Number(readLimit(path) ?? readLimit('') ?? 0)
}
