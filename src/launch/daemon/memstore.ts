/**
 * Detects that an OSD with memstore has lost objects. Such an OSD writes them to its directory only when it shuts down. After any other end
 * it would start with those of its last shutdown, and the cluster would be healthy.
 *
 * The evidence is the pid file, which the OSD writes first and removes last.
 * Source: ceph src/os/memstore/MemStore.cc umount; src/global/pidfile.cc pidfile_write.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { shellQuote } from '../../base/shell-quote.ts'
import { commandLineOfPid } from '../../client/process-table.ts'
import { trySystemCall } from '../../node/os/system-error.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import type { Child } from '../process/child-process.ts'
import { SHUTDOWN_MS, SHUTDOWN_SIGNAL } from '../process/process-tree.ts'
import { existingDaemons, type LocalDaemon } from './local-daemons.ts'
import { isMemstore } from './osd-store.ts'

const POLL_MS = 100

export const pidFileOf = ({ directory }: LocalDaemon): string => `${directory}.pid`

/** Why the stopped daemons `daemons` must not start; undefined if they have lost nothing. */
export const lossProblem = (daemons: readonly LocalDaemon[]): string | undefined => {
  const lost = daemons.filter(
    (one) => isMemstore(one) && existsSync(one.keyring) && existsSync(pidFileOf(one)),
  )
  if (lost.length === 0) return undefined
  return (
    `${lost.map(({ name }) => name).join(', ')}: objects are lost, because memstore saves them only at a shutdown, and the last run has had none.\n` +
    'Create a new cluster, with --osd-store bluestore (in the library: osdStore) if its data matters. ' +
    `To go on without the writes of that run: rm ${lost.map(pidFileOf).map(shellQuote).join(' ')}`
  )
}

/** An OSD handles SHUTDOWN_SIGNAL before it serves. So one that this signal has ended, or that has failed to start, has taken no writes. */
export const forgetFailedStart = (osd: LocalDaemon, child: Child): void => {
  child.once('exit', (code, signal) => {
    if (signal === SHUTDOWN_SIGNAL || code === 1) trySystemCall(() => rmSync(pidFileOf(osd), { force: true }))
  })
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
