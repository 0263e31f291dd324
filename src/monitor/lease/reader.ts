/**
 * Delays accepts until old leases have expired. A monitor acknowledges a proposal only when no monitor outside its quorum can still hold a
 * lease that it granted or acknowledged. A value is committed when the whole quorum has accepted it. So nothing is committed while a
 * monitor outside the quorum serves reads, and monitors need not tell each other which leases they acknowledged.
 *
 * Source: `MayAccept` in spec/MonLease.tla.
 */
import type { Rank } from '#base/brand.ts'
import type { ProposalId } from '#consensus/paxos/event.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import type { Turn } from '../core/turn.ts'
import { NOTHING_HELD } from './state.ts'

/** Returns how many more milliseconds a monitor outside the quorum may serve reads. */
const outsideReadersMs = (turn: Turn): number => {
  const { lease, monmap, quorum } = turn.state
  const memberNames = new Set(quorum.ranks.map((rank) => monmap.ranks[rank]))
  const expiryTimesMs = [...lease.readers].flatMap(([name, untilMs]) =>
    memberNames.has(name) ? [] : [untilMs],
  )
  if (monmap.ranks.some((name) => !memberNames.has(name))) expiryTimesMs.push(lease.unknownReadersUntilMs)
  return Math.max(0, ...expiryTimesMs) - turn.awakeMs
}

/** Delays an ACCEPT while a monitor outside the quorum may serve reads. Returns false if the ACCEPT may be sent now. */
export const holdAccept = (turn: Turn<'lease'>, to: Rank, message: PaxosMessage): boolean =>
  hold(turn, ({ accepts, written }) => ({ accepts: [...accepts, { to, message }], written }))

/** Like `holdAccept`, for the leader's own accept, which is the completed write of the proposed value. */
export const holdWritten = (
  turn: Turn<'lease'>,
  event: { readonly _tag: 'BeginWritten' } & ProposalId,
): boolean => hold(turn, ({ accepts }) => ({ accepts, written: event }))

type HeldAccepts = Turn['state']['lease']['held']

const hold = (turn: Turn<'lease'>, add: (held: HeldAccepts) => HeldAccepts): boolean => {
  const ms = outsideReadersMs(turn)
  if (ms <= 0) return false
  const { lease } = turn.state
  turn.update({ lease: { ...lease, held: add(lease.held) } })
  turn.log(5, () => `a monitor outside the quorum may still read for ${Math.ceil(ms)} ms`, 'paxos')
  turn.emit({ _tag: 'StartTimer', timer: 'readers', ms: Math.ceil(ms) })
  return true
}

/** Removes and returns the delayed accepts, once no monitor outside the quorum may read. */
export const releaseHeld = (turn: Turn<'lease'>): HeldAccepts => {
  const ms = outsideReadersMs(turn)
  const { lease } = turn.state
  if (ms > 0) {
    turn.emit({ _tag: 'StartTimer', timer: 'readers', ms: Math.ceil(ms) })
    return NOTHING_HELD
  }
  turn.update({ lease: { ...lease, held: NOTHING_HELD } })
  return lease.held
}
