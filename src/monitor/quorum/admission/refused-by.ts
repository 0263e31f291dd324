/** The peers that do not admit this monitor, and their reasons, which blocked.ts reports. */
import { withoutEntry } from '#base/ordered.ts'
import { type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { NetEvent } from '#ceph/message/connection.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isRecent } from '#service/health/history.ts'
import type { RefusalByPeer } from './state.ts'
import { updateAdmission } from './update.ts'

/** A peer repeats its refusal at each attempt, so an old one has ended. */
export const refusalsByPeers = ({ state: { admission, config }, steadyMs }: Turn): readonly RefusalByPeer[] =>
  [...admission.refusedBy.values()].filter(({ heardMs }) => isRecent(heardMs, steadyMs, config.options))

export const recordRefusalBy = (turn: Turn<'quorum'>, addrs: EntityAddrvec, why: string): void => {
  const refusals = [...refusalsByPeers(turn), { addrs, why, heardMs: turn.steadyMs }]
  updateAdmission(turn, { refusedBy: new Map(refusals.map((one) => [printAddrvec(one.addrs), one])) })
}

/** The peer has admitted this monitor, or has exited. */
export const forgetRefusalBy = (turn: Turn<'quorum'>, addrs: EntityAddrvec): void => {
  const { refusedBy } = turn.state.admission
  if (refusedBy.size > 0) updateAdmission(turn, { refusedBy: withoutEntry(refusedBy, printAddrvec(addrs)) })
}

export const recordHandshakeFailure = (
  turn: Turn<'quorum'>,
  { addrs, refusal, isRefused }: Extract<NetEvent, { _tag: 'PeerLost' }>,
): void => {
  if (refusal !== undefined) recordRefusalBy(turn, addrs, refusal)
  else if (isRefused) forgetRefusalBy(turn, addrs)
}
