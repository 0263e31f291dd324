/**
 * Reads without a lease. A request may be served once a majority has confirmed this monitor's epoch after the request arrived.
 * This costs one round trip, but works at any latency. One confirmation is in progress at a time; it serves all requests that arrived
 * before it started.
 *
 * Source: spec/MonRead.tla; docs/leases.md.
 */
import { invariant } from '#base/assert.ts'
import { withEntry } from '#base/ordered.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { sendPeerMessage } from '../core/peer-message.ts'
import type { MonitorState } from '../core/state.ts'
import type { Turn } from '../core/turn.ts'
import type { Confirmations } from './state.ts'

interface ConfirmationId {
  readonly epoch: number
  readonly number: number
}

/** Returns the number of the confirmation that a request arriving now must wait for. Source: `Arrive` in spec/MonRead.tla. */
export const nextConfirmation = ({ lease }: MonitorState): number => lease.confirmations.started + 1

export const isConfirmed = ({ lease }: MonitorState, number: number): boolean =>
  lease.rule === 'strict' && lease.confirmations.done >= number

/** Schedules the next confirmation, unless one is in progress. Requires that Paxos has recovered. */
export const requestConfirmation = (turn: Turn): void => {
  if (turn.state.lease.confirmations.ackedBy.length === 0) turn.defer({ _tag: 'AskConfirmation' })
}

const updateConfirmations = (turn: Turn<'lease'>, patch: Partial<Confirmations>): void => {
  const { lease } = turn.state
  turn.update({ lease: { ...lease, confirmations: { ...lease.confirmations, ...patch } } })
}

/** Starts the next confirmation. Source: `AskConfirmation` in spec/MonRead.tla. */
export const askConfirmation = (turn: Turn<'lease'>): void => {
  const { lease, rank } = turn.state
  if (lease.rule !== 'strict' || lease.confirmations.ackedBy.length > 0) return
  updateConfirmations(turn, { started: nextConfirmation(turn.state), ackedBy: [rank] })
  sendConfirm(turn)
}

/** Sends Confirm to the members that have not replied. Repeated at every tick, because a session reset loses messages. */
export const sendConfirm = (turn: Turn): void => {
  const { lease, phase, quorum } = turn.state
  const { ackedBy, started: number } = lease.confirmations
  if (ackedBy.length === 0) return
  for (const member of phase === 'leader' ? quorum.ranks : [quorum.leader])
    if (!ackedBy.includes(member))
      sendPeerMessage(turn, member, { _tag: 'Confirm', epoch: quorum.epoch, number })
}

const isFromCurrentQuorum = ({ quorum }: MonitorState, from: number, epoch: number): boolean =>
  epoch === quorum.epoch && quorum.ranks.includes(from)

/**
 * Handles Confirm: replies at once if this monitor's reply suffices, otherwise after the leader's own next confirmation. Source:
 * `TakeConfirm` in spec/MonRead.tla.
 */
export const takeConfirm = (turn: Turn<'lease'>, from: number, { epoch, number }: ConfirmationId): void => {
  const { lease, phase, monmap } = turn.state
  const { owed } = lease.confirmations
  if (!isFromCurrentQuorum(turn.state, from, epoch)) return
  if (phase === 'peon' || minQuorum(monmap.ranks.length) <= 2)
    sendPeerMessage(turn, from, { _tag: 'Confirmed', epoch, number })
  else if (number > (owed.get(from)?.number ?? 0)) {
    updateConfirmations(turn, {
      owed: withEntry(owed, from, { number, after: nextConfirmation(turn.state) }),
    })
    requestConfirmation(turn)
  }
}

/** Handles Confirmed, and completes the confirmation once it has enough replies. Source: `TakeConfirmed` in spec/MonRead.tla. */
export const takeConfirmed = (turn: Turn<'lease'>, from: number, { epoch, number }: ConfirmationId): void => {
  const { lease, phase, monmap } = turn.state
  const { started, ackedBy, owed } = lease.confirmations
  if (!isFromCurrentQuorum(turn.state, from, epoch) || number !== started) return
  if (ackedBy.length === 0 || ackedBy.includes(from)) return
  if (phase === 'leader' && ackedBy.length + 1 < minQuorum(monmap.ranks.length)) {
    updateConfirmations(turn, { ackedBy: [...ackedBy, from] })
    return
  }
  invariant(lease.confirmations.done < started, 'a confirmation succeeds twice')
  const stillOwed = new Map([...owed].filter(([, { after }]) => after > started))
  updateConfirmations(turn, { done: started, ackedBy: [], owed: stillOwed })
  for (const [peon, request] of owed)
    if (!stillOwed.has(peon))
      sendPeerMessage(turn, peon, { _tag: 'Confirmed', epoch, number: request.number })
  if (stillOwed.size > 0) requestConfirmation(turn)
}
