/** A process and its descendants, on this machine. */
import * as E from 'fp-ts/lib/Either.js'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { trySystemCall } from '../node/os/system-error.ts'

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

/** Lists processes from /proc, as containers often lack `ps`. Source: proc_pid_stat(5); the name in parentheses may have any character. */
export const processesInProc = (): readonly ProcessEntry[] =>
  E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync('/proc')))
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const stat = trySystemCall(() => readFileSync(`/proc/${pid}/stat`, 'latin1'))
      if (E.isLeft(stat)) return []
      const afterState = stat.right.slice(stat.right.lastIndexOf(')')).split(' ').slice(2)
      return [parseEntry(pid, ...afterState)]
    })

/** Lists processes with `ps`, using only POSIX options. */
export const processesOfPs = (): readonly ProcessEntry[] => {
  const psResult = spawnSync('/bin/ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid='], {
    encoding: 'utf8',
  })
  const lines = psResult.status === 0 ? psResult.stdout.trim().split('\n') : []
  return lines.map((line) => parseEntry(...line.trim().split(/\s+/)))
}

const listProcesses = process.platform === 'linux' ? processesInProc : processesOfPs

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
