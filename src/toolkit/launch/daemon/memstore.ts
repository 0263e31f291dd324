/**
 * Detects that an OSD with memstore has lost objects. Such an OSD writes them to its directory only when it shuts down. After any other end
 * it would start with those of its last shutdown, and the cluster would be healthy.
 *
 * An OSD has saved its objects if the file `collections`, which it writes last, is newer than a marker from its start. A pid file also shows a
 * loss, in a copy that has new times and in a cluster of version 0.7.0; but its absence proves nothing, because a crash removes it.
 * Source: ceph src/os/memstore/MemStore.cc umount; src/global/signal_handler.cc handle_fatal_signal.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { shellQuote } from '#base/shell-quote.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { commandLineOfPid } from '#toolkit/client/process-table.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import type { Child } from '../process/child-process.ts'
import { SHUTDOWN_MS, SHUTDOWN_SIGNAL } from '../process/process-tree.ts'
import { existingDaemons, type LocalDaemon } from './local-daemons.ts'
import { isMemstore } from './osd-store.ts'

const POLL_MS = 100

export const pidFileOf = ({ directory }: LocalDaemon): string => `${directory}.pid`

const markerOf = ({ directory }: LocalDaemon): string => join(directory, 'monclave-unsaved')

const evidenceOf = (osd: LocalDaemon): readonly string[] => {
  const timeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const isUnsaved = timeOf(join(osd.directory, 'collections')) < timeOf(markerOf(osd))
  return isUnsaved || existsSync(pidFileOf(osd)) ? [markerOf(osd), pidFileOf(osd)] : []
}

/** Why the stopped daemons `daemons` must not start; undefined if they have lost nothing. */
export const lossProblem = (daemons: readonly LocalDaemon[]): string | undefined => {
  const lost = daemons.filter(
    (one) => isMemstore(one) && existsSync(one.keyring) && evidenceOf(one).length > 0,
  )
  if (lost.length === 0) return undefined
  return (
    `${lost.map(({ name }) => name).join(', ')}: objects are lost, because memstore saves them only at a shutdown, and the last run has had none.\n` +
    'Create a new cluster, with --osd-store bluestore (in the library: osdStore) if its data matters. ' +
    `To go on without the writes of that run: rm -f ${lost.flatMap(evidenceOf).map(shellQuote).join(' ')}`
  )
}

/** Starts an OSD with memstore through `start`, and marks it as unsaved until it has exited without a loss. */
export const startMarked = (osd: LocalDaemon, start: () => Child): Child => {
  // An OSD whose directory cannot be written fails by itself.
  trySystemCall(() => writeFileSync(markerOf(osd), String(process.pid)))
  const child = start()
  child.once('exit', (code, signal) => {
    // An OSD handles SHUTDOWN_SIGNAL before it serves. So one that this signal has ended, or that has failed to start, has taken no writes.
    if (signal === SHUTDOWN_SIGNAL || code === 1 || evidenceOf(osd).length === 0)
      for (const path of [markerOf(osd), pidFileOf(osd)]) trySystemCall(() => rmSync(path, { force: true }))
  })
  return child
}

const isSaving = (osd: LocalDaemon): boolean =>
  E.exists((pid: string) => commandLineOfPid(Number(pid))?.includes(pidFileOf(osd)) === true)(
    trySystemCall(() => readFileSync(pidFileOf(osd), 'utf8')),
  )

/** Like `lossProblem`, for a cluster without a launcher. Waits for the OSDs that are still shutting down after the end of the last one. */
export const lossProblemOfCluster = async (cluster: ClusterFiles): Promise<string | undefined> => {
  const osds = existingDaemons(cluster).filter(isMemstore)
  for (let waitedMs = 0; osds.some(isSaving); waitedMs += POLL_MS) {
    if (waitedMs > SHUTDOWN_MS)
      return `an OSD of the last run in ${cluster.directory} has not shut down; stop it with: kill $(cat ${shellQuote(cluster.directory)}/osd.*.pid)`
    await sleep(POLL_MS)
  }
  return lossProblem(osds)
}
