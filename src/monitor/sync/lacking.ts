/**
 * After an election, a monitor gets all values that it lacks in one message, and stores them in one step. Only a peer that has
 * them knows their size. So a probe names its sender's last version, and the reply says whether it must copy the values first.
 * Both use fields that Ceph's monitors leave 0 and do not read there: of a probe's versions, handle_probe_probe reads only
 * paxos_first_version, and required_features is read only in OP_MISSING_FEATURES, never by handle_probe_reply.
 *
 * Differs (timing): A monitor that lacks more than 16 MiB of values copies them in chunks before it joins. Ceph's monitor does
 *          so only when it lacks more than paxos_max_join_drift versions.
 * Source: spec/MonSync.tla SyncStart, which any lacking version enables; ceph src/mon/Monitor.cc handle_probe,
 *         handle_probe_probe, handle_probe_reply; src/messages/MMonProbe.h.
 */
import type { MMonProbe } from '../../message/mon-probe.ts'
import { PAXOS_PREFIX } from '../../paxos/state.ts'
import { limitsOf } from '../limits.ts'
import { isCephMon } from '../release.ts'
import type { Turn } from '../turn.ts'
import { paxosValues } from './values.ts'

/** In `requiredFeatures` of a reply. */
const MUST_COPY = 1n << 63n

/** Whether more than one version is missing. Copying in chunks does not help with a single value. */
export const lacksSeveral = (own: bigint, peers: bigint): boolean => own + 1n < peers

/** Whether a peer with the version `last` is at most paxos_max_join_drift versions behind this monitor. */
export const isWithinDrift = ({ state }: Turn, last: bigint): boolean =>
  last + BigInt(state.config.options.int('paxos_max_join_drift')) >= state.paxos.stored.lastCommitted

/** `requiredFeatures` for the reply to `probe`. It reads at most SHARE_BYTES_MAX and one more value. */
export const mustCopyFlag = (turn: Turn, { paxosLastVersion: last }: MMonProbe): bigint => {
  const { state } = turn
  const { lastCommitted } = state.paxos.stored
  if (last === 0n || !lacksSeveral(last, lastCommitted) || !isWithinDrift(turn, last)) return 0n
  let bytes = 0
  for (const [, value] of paxosValues(state.store, last + 1n, lastCommitted)) {
    bytes += value.length
    if (bytes > limitsOf(state).shareBytesMax) return MUST_COPY
  }
  return 0n
}

/**
 * `paxosLastVersion` for the reply to `probe`. A Ceph monitor does not send its version, and copies only if it lacks more than
 * paxos_max_join_drift versions. So the reply names a version that is paxos_max_join_drift above the oldest version from which the
 * remaining values fit into one message.
 *
 * Only a member of a quorum that has recovered raises the version. Any other monitor may lack versions that the peer had before an
 * interrupted copy, which the peer would notice by this field alone (sync_last_committed_floor).
 *
 * Differs (timing): When a Ceph monitor probes a quorum and lacks more than 16 MiB of Paxos values, the reply names a later
 *          version than the true one, so that the Ceph monitor copies the values in chunks. Ceph replies with the true version.
 */
export const lastVersionFor = ({ state }: Turn, { name }: MMonProbe): bigint => {
  const { stored, mode } = state.paxos
  const last = stored.lastCommitted
  const isMember = (state.phase === 'leader' || state.phase === 'peon') && !mode.endsWith('.recovering')
  if (!isMember || !isCephMon(state, name)) return last
  const drift = BigInt(state.config.options.int('paxos_max_join_drift'))
  let bytes = 0
  for (let version = last; version > last - drift && version >= stored.firstCommitted; version--) {
    bytes += state.store.get(PAXOS_PREFIX, String(version))?.length ?? 0
    if (version < last && bytes > limitsOf(state).shareBytesMax) return version + drift
  }
  return last
}

/** Whether the sender of `reply` has more bytes for this monitor than one message should carry. */
export const lacksTooManyBytes = ({ state }: Turn, reply: MMonProbe): boolean =>
  reply.requiredFeatures === MUST_COPY &&
  lacksSeveral(state.paxos.stored.lastCommitted, reply.paxosLastVersion)
