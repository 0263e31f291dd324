/**
 * Decides from a peer's reply to a probe whether this monitor syncs its store, and with which kind of sync.
 *
 * Source: `HandleProbeReply` in spec/MonSync.tla; ceph src/mon/Monitor.cc handle_probe_reply.
 */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MMonProbe } from '#ceph/message/mon-probe.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { needsEveryVersion } from '#monitor/quorum/admission/abstention.ts'
import { enterPhase } from '#monitor/quorum/phase.ts'
import { lacksTooManyBytes } from './missing-values.ts'

/** A provider refuses to send the values after a version that it has trimmed, even if it has the next one. */
const needsFullSync = ({ state }: Turn, m: MMonProbe): boolean =>
  state.paxos.stored.lastCommitted < m.paxosFirstVersion && m.paxosFirstVersion > 1n

/** Whether this monitor is too far behind the sender of `m` for a leader to bring it up to date. */
export const mustSync = (turn: Turn, m: MMonProbe): boolean => {
  const { paxos, sync, config } = turn.state
  const last = paxos.stored.lastCommitted
  if (m.paxosLastVersion < sync.lastCommittedFloor) {
    turn.reach('a peer is behind the version before an interrupted sync')
    return false
  }
  const drift = needsEveryVersion(turn.state, m) ? 0n : BigInt(config.options.int('paxos_max_join_drift'))
  return needsFullSync(turn, m) || last + drift < m.paxosLastVersion || lacksTooManyBytes(turn, m)
}

export const beginSync = (turn: Turn<'quorum'>, m: MMonProbe, provider: EntityAddrvec): void => {
  turn.emit({ _tag: 'StopTimer', timer: 'probe' })
  enterPhase(turn, 'SyncStart')
  turn.defer({ _tag: 'SyncStart', provider, full: needsFullSync(turn, m) })
}
