/** Periodic work of the services, on a leader that can write. Source: ceph src/mon/Monitor.cc Monitor::tick. */
import { SERVICE_ORDER, type ServiceName } from '../../service/contract.ts'
import { areVersionsDue, versionsNow } from '../../service/health/old-version.ts'
import { SERVICES } from '../../service/registry.ts'
import { contextOf } from '../context.ts'
import type { Turn } from '../turn.ts'
import { isLockedByClient } from '../commit/conflict.ts'
import { isWriteable } from '../commit/proposal.ts'
import { acceptedMoves } from '../quorum/move.ts'
import { maybeTrim } from './trim.ts'
import { applyUpdate } from '../request/update.ts'

const mayTick = (turn: Turn): boolean =>
  isWriteable(turn) && !SERVICE_ORDER.some((service) => isLockedByClient(turn.state.locks, service))

/** A busy leader nearly always has a proposal under way. Its tick is postponed until the gap between two proposals. */
export const tickServices = (turn: Turn<'commit' | 'request'>): void => {
  if (!mayTick(turn)) {
    if (turn.state.areServicesActive) turn.update({ lateTick: 'waits' })
    return
  }
  turn.update({ lateTick: 'none' })
  for (const name of SERVICE_ORDER) tickService(turn, name)
  maybeTrim(turn)
  const versions = turn.state.pendings?.health.versions
  if (versions !== undefined && areVersionsDue(contextOf(turn), versions)) turn.schedule('versions')
}

/**
 * Reads the metadata of OSDs for the health checks of the next tick. The metadata is rarely in memory, so this has its own event:
 * while a tick waits for the disk, no OSD is marked down, and a postponed tick holds back all proposals.
 */
export const readVersions = (turn: Turn<'commit'>): void => {
  const { pendings } = turn.state
  if (pendings === undefined) return
  const versions = versionsNow(contextOf(turn), pendings.health.versions)
  turn.update({ pendings: { ...pendings, health: { ...pendings.health, versions } } })
}

const tickService = (turn: Turn<'commit' | 'request'>, name: ServiceName): void => {
  const { pendings } = turn.state
  const result = pendings === undefined ? undefined : SERVICES[name].tick?.(contextOf(turn), pendings)
  if (result !== undefined) applyUpdate(turn, undefined, result)
}

/**
 * Called at the end of every step. A postponed tick gets its own event, because it may have to wait for the disk: if it ran inside
 * other steps, each of them would begin it and be delayed with it. The new addresses of moved monitors are proposed without a tick.
 */
export const catchUpServices = (turn: Turn<'commit' | 'request'>): void => {
  const { state } = turn
  const hasMoves = acceptedMoves(state).size > 0 && state.pendings?.monmap.isChanged === false
  if ((state.lateTick !== 'waits' && !hasMoves) || !state.areServicesActive || !mayTick(turn)) return
  if (state.lateTick === 'waits') {
    turn.update({ lateTick: 'next' })
    turn.schedule('tick')
  }
  if (hasMoves) tickService(turn, 'monmap')
}
