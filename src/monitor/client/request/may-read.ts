/**
 * Decides whether a request may be served from the committed state: under a lease, or after a round of quorum confirmation.
 *
 * Source: ceph src/mon/PaxosService.h PaxosService::is_readable; `CanRead` in spec/MonLease.tla; `MayReply` in spec/MonRead.tla.
 */
import { isReadable as paxosReadable } from '#consensus/paxos/readable.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isConfirmed, requestConfirmation } from '#monitor/lease/confirm.ts'
import { readClockMs, requestLeaseForRead } from '#monitor/lease/lease.ts'
import type { Request, ServiceName } from '#service/contract.ts'
import { wait } from './waiter.ts'
import type { Readable } from './waiter-table.ts'

/** Returns the condition under which `request` may read a service at `version` or later. */
export const readableFor = ({ confirmation }: Request, service: ServiceName, version = 0n): Readable => ({
  _tag: 'Readable',
  service,
  version,
  ...(confirmation !== undefined && { confirmation }),
})

/** Whether the condition holds. If only the quorum confirmation is missing, this function requests it. */
export const isReadable = (turn: Turn, { service, version, confirmation = 0 }: Readable): boolean => {
  const { services, paxos, lease } = turn.state
  const { lastCommitted } = services[service]
  if (lastCommitted === 0n || version > lastCommitted) return false
  if (paxosReadable(paxos, readClockMs(turn))) return true
  if (lease.rule !== 'strict' || !paxosReadable(paxos, 0)) return false
  if (isConfirmed(turn.state, confirmation)) return true
  requestConfirmation(turn)
  return false
}

/** Makes the request wait unless it may read now; returns true if it waits. Leases are renewed only while requests reach this function. */
export const waitsToRead = (turn: Turn<'request'>, request: Request, until: Readable): boolean => {
  requestLeaseForRead(turn)
  if (isReadable(turn, until)) return false
  wait(turn, until, request)
  return true
}
