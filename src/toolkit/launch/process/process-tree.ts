/** A process and its descendants, on this machine. */
import * as E from 'fp-ts/lib/Either.js'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { trySystemCall } from '#io/os/system-error.ts'

interface ProcessEntry {
  readonly pid: number
  readonly parent: number
  readonly group: number
}

const parseEntry = (...[pid, parent, group]: readonly string[]): ProcessEntry => ({
  pid: Number(pid),
  parent: Number(parent),
  group: Number(group),
})

const readProc = (pid: number | string, name: string): string =>
  E.getOrElse(() => '')(trySystemCall(() => readFileSync(`/proc/${pid}/${name}`, 'latin1')))

/** Source: proc_pid_stat(5); the name in parentheses may have any character. */
const entryInProc = (pid: string): readonly ProcessEntry[] => {
  const stat = readProc(pid, 'stat')
  return stat === '' ? [] : [parseEntry(pid, ...stat.slice(stat.lastIndexOf(')')).split(' ').slice(2))]
}

const pidsInProc = (): readonly string[] =>
  E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync('/proc'))).filter((name) =>
    /^\d+$/.test(name),
  )

/** Lists processes from /proc, as containers often lack `ps`. */
export const processesInProc = (): readonly ProcessEntry[] => pidsInProc().flatMap(entryInProc)

/** Lists processes with `ps`, using only POSIX options. */
export const processesOfPs = (): readonly ProcessEntry[] => {
  const psResult = spawnSync('/bin/ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid='], {
    encoding: 'utf8',
  })
  const lines = psResult.status === 0 ? psResult.stdout.trim().split('\n') : []
  return lines.map((line) => parseEntry(...line.trim().split(/\s+/)))
}

const listProcesses = process.platform === 'linux' ? processesInProc : processesOfPs

export const parentOf = (pid: number): number | undefined => {
  if (pid === process.pid) return process.ppid
  const entries = process.platform === 'linux' ? entryInProc(String(pid)) : processesOfPs()
  return entries.find((entry) => entry.pid === pid)?.parent
}

/** Whether `pid` is in the process group of this process. */
export const sharesGroup = (pid: number): boolean => {
  const groups = new Map(listProcesses().map((entry) => [entry.pid, entry.group]))
  return groups.get(pid) === groups.get(process.pid)
}

/** Sends `signal` to the processes `roots` and to their descendants, parents first. */
export const signalTrees = (roots: readonly number[], signal: NodeJS.Signals): void => {
  const entries = listProcesses()
  const tree = new Set(roots)
  // The loop also visits the entries that it adds.
  for (const pid of tree) for (const entry of entries) if (entry.parent === pid) tree.add(entry.pid)
  for (const pid of tree) trySystemCall(() => process.kill(pid, signal))
}

/**
 * Makes a daemon save its data and exit. It must be sent only once, because Ceph handles only the first signal of each kind, and the second
 * kills. Others, such as systemd, send SIGTERM. Source: ceph src/global/signal_handler.cc register_async_signal_handler_oneshot.
 */
export const SHUTDOWN_SIGNAL = 'SIGINT'
/** How long a daemon may take for that. */
export const SHUTDOWN_MS = 120_000

/** Has an id for each `monclave run` whose command has started a process. Unlike its ancestry, a process keeps it when its parent exits. */
export const RUN_VARIABLE = 'MONCLAVE_RUN'

/** The processes that have inherited the id of a run; none without /proc. A process that has exited has no environment. */
export const processesOfRun = (id: string): readonly number[] =>
  pidsInProc()
    .filter((pid) =>
      readProc(pid, 'environ')
        .split('\0')
        .some((entry) => entry.startsWith(`${RUN_VARIABLE}=`) && entry.includes(id)),
    )
    .map(Number)

/** A process may start another while it is being killed, or stay in a system call for ever. */
const KILL_ROUNDS_MAX = 20

/** Kills the processes of a run, and their descendants. */
export const killRun = (id: string): void => {
  for (let round = 0; round < KILL_ROUNDS_MAX; round++) {
    const pids = processesOfRun(id)
    if (pids.length === 0) return
    signalTrees(pids, 'SIGKILL')
  }
}
