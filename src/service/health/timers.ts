/** The grace periods of MON_DOWN, MON_NETSPLIT and DAEMON_OLD_VERSION, which outlast an election. */
import { type ServiceTimers, type Timer, timerIfSet } from '../message/timers.ts'

const INCOMPLETE = 'incomplete quorum'
const MIXED = 'mixed versions'
const SCAN = 'version scan'
const NETSPLIT = 'netsplit '

export const healthTimers: ServiceTimers = {
  running: (_context, { health: { incompleteSinceMs, versions, netsplits } }) => [
    ...timerIfSet(INCOMPLETE, incompleteSinceMs),
    ...timerIfSet(MIXED, versions.mixedSinceMs),
    ...timerIfSet(SCAN, versions.scanSinceMs),
    ...[...netsplits].map(([pair, ms]): Timer => [NETSPLIT + pair, ms]),
  ],
  resume: (_context, pendings, { sinceMs, isRecent }) => {
    const { health } = pendings
    const versions = { ...health.versions, mixedSinceMs: sinceMs.get(MIXED), scanSinceMs: sinceMs.get(SCAN) }
    if (!isRecent) return { ...pendings, health: { ...health, versions } }
    const netsplits = new Map(
      [...sinceMs]
        .filter(([name]) => name.startsWith(NETSPLIT))
        .map(([name, ms]) => [name.slice(NETSPLIT.length), ms]),
    )
    return {
      ...pendings,
      health: { ...health, versions, netsplits, incompleteSinceMs: sinceMs.get(INCOMPLETE) },
    }
  },
}
