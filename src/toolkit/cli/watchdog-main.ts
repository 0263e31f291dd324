/**
 * Cleans up after a launcher that was killed. The argument is the last list of process ids, runs and directories that toolkit/launch/process/watchdog.ts has
 * sent, as JSON.
 */
import { rmSync } from 'node:fs'
import { commandLineOfPid } from '../client/process-table.ts'
import { killRun, SHUTDOWN_MS, SHUTDOWN_SIGNAL, signalTrees } from '../launch/process/process-tree.ts'
import { trySystemCall } from '#io/os/system-error.ts'

/** The number of retries for removing a directory: a process that was killed may still finish a write to the directory. */
const REMOVE_TRIES = 10
const POLL_MS = 200

const list: unknown = JSON.parse(process.argv[2] ?? '[]')
const entries: readonly unknown[] = Array.isArray(list) ? list : []

const shutDown = (pid: number): void => {
  const command = commandLineOfPid(pid)
  if (command === undefined) return
  for (const signal of [SHUTDOWN_SIGNAL, 'SIGCONT']) trySystemCall(() => process.kill(pid, signal))
  const check = (leftMs: number): void => {
    if (commandLineOfPid(pid) !== command) return
    if (leftMs > 0) setTimeout(check, POLL_MS, leftMs - POLL_MS)
    else trySystemCall(() => process.kill(pid, 'SIGKILL'))
  }
  check(SHUTDOWN_MS)
}

for (const entry of entries)
  if (entry instanceof Object && 'shutdown' in entry) shutDown(Number(entry.shutdown))
signalTrees(
  entries.filter((entry) => typeof entry === 'number'),
  'SIGKILL',
)
for (const entry of entries) if (entry instanceof Object && 'run' in entry) killRun(String(entry.run))
for (const directory of entries.filter((entry) => typeof entry === 'string'))
  trySystemCall(() => rmSync(directory, { recursive: true, force: true, maxRetries: REMOVE_TRIES }))
