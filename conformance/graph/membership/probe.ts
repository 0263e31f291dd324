/** The actions and guards of spec/MonMembership.tla that the code decides from probes. */
import { expectDefined } from '#base/assert.ts'
import { type MMonProbe, PROBE_OP } from '#ceph/message/mon-probe.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { abstains, END_ABSTENTION_OP } from '#monitor/quorum/admission/marker.ts'
import { refuseIfDifferent } from '#monitor/quorum/admission/refusal.ts'
import { INITIAL_ADMISSION } from '#monitor/quorum/admission/state.ts'
import { recordStoreInfo } from '#monitor/quorum/admission/store-info.ts'
import { newProbe } from '#monitor/quorum/probe/probe.ts'
import { handleProbe } from '#monitor/quorum/probe/probe-message.ts'
import { indexOf, memoized, outside, run, STAMP } from './monitor.ts'
import { withoutSyncMarker } from './sync.ts'

const UNKNOWN_CONNECTION = -1

const replyOf = memoized((state): MMonProbe => {
  const { sent } = run(state, (turn) =>
    handleProbe(turn, UNKNOWN_CONNECTION, newProbe(state.config.fsid, '', 0)),
  )
  const replies = sent.filter((message) => message._tag === 'MMonProbe')
  return expectDefined(
    replies.find(({ op }) => op === PROBE_OP.REPLY),
    'a reply to a probe',
  )
})

export const admits = memoized(
  (state, peer) => !refuseIfDifferent(new Turn(state, STAMP), indexOf(peer), replyOf(peer)),
)

/** The monitor, outside a quorum, when it knows the stores of `peers`. */
export const knowing = (state: MonitorState, peers: readonly MonitorState[]): MonitorState =>
  run({ ...outside(state), admission: INITIAL_ADMISSION }, (turn) => {
    for (const peer of peers) recordStoreInfo(turn, indexOf(peer), replyOf(peer))
  }).state

const afterReplies = (state: MonitorState, peers: readonly MonitorState[]): MonitorState =>
  run(knowing(state, []), (turn) => {
    for (const peer of peers) handleProbe(turn, indexOf(peer), replyOf(peer))
  }).state

export const takeMonmap = memoized((state, peer): MonitorState | undefined => {
  const { monmap } = afterReplies(state, [peer])
  return monmap === state.monmap ? undefined : { ...outside(state), monmap }
})

/** The monitor gets replies from all peers with its own monmap. */
export const joinAsNew = (state: MonitorState, all: readonly MonitorState[]): MonitorState | undefined => {
  if (!abstains(state)) return undefined
  const peers = all.filter((peer) => peer !== state && peer.monmap.epoch === state.monmap.epoch)
  // The last reply must be that of a member, so each peer replies twice.
  const next = afterReplies(state.monmap.epoch === 0 ? withoutSyncMarker(state) : state, [...peers, ...peers])
  return abstains(next)
    ? undefined
    : { ...state, store: state.store.apply(transactionOf([END_ABSTENTION_OP])) }
}
