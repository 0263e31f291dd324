/** The CPU time of a monitor's threads. RocksDB's flushes and compactions are left out, because they fall into arbitrary operations. */
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

export interface CpuTime {
  readonly ms: number
  /** Not part of `ms`: the thread pool in which ceph-mon maps all PGs after each epoch. Source: ceph src/mon/Monitor.cc cpu_tp. */
  readonly mappingMs: number
}

const QUIET_MS = 150
const QUIET_CPU_MS_MAX = 2

const cpuOf = (pid: string): CpuTime => {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) => {
    const read = (file: string): string => readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8')
    return { name: read('comm').trim(), ms: Number.parseInt(read('schedstat'), 10) / 1e6 }
  })
  const sumOf = (counts: (name: string) => boolean): number =>
    threads.reduce((sum, { name, ms }) => sum + (counts(name) ? ms : 0), 0)
  return {
    ms: sumOf((name) => name !== 'cpu_tp' && !name.startsWith('rocksdb:')),
    mappingMs: sumOf((name) => name === 'cpu_tp'),
  }
}

/** Waits until the process has almost stopped computing, and returns its time so far. */
export const cpuWhenQuiet = async (pid: string): Promise<CpuTime> => {
  for (;;) {
    const before = cpuOf(pid)
    await sleep(QUIET_MS)
    const after = cpuOf(pid)
    if (after.ms + after.mappingMs - before.ms - before.mappingMs < QUIET_CPU_MS_MAX) return after
  }
}
