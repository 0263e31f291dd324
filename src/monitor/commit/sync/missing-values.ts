/**
 * Makes a monitor sync before it joins if its missing Paxos values are too large. After an election, a monitor gets all missing values in
 * one message, and stores them in one step. Only a peer that has the values knows their size. So a probe carries its sender's last
 * committed version, and the reply indicates whether the sender must sync first.
 *
 * Both use fields that Ceph's monitors leave at 0 and ignore: of a probe's versions, handle_probe_probe reads only paxos_first_version, and
 * required_features is read only in OP_MISSING_FEATURES, never by handle_probe_reply.
 *
 * Differs (timing): A monitor that is missing more than 16 MiB of Paxos values syncs them in chunks before it joins. Ceph's monitor does so
 * only when it is more than paxos_max_join_drift versions behind.
 * Source: `HandleProbeReply` in spec/MonSync.tla, where any missing version starts a sync; ceph src/mon/Monitor.cc handle_probe,
 *         handle_probe_probe, handle_probe_reply; src/messages/MMonProbe.h.
 */
import type { MMonProbe } from '#ceph/message/mon-probe.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { limitsOf } from '#monitor/core/limits.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isCephMon } from '#monitor/detection/peer/support.ts'
import { paxosValues } from './values.ts'

/** The flag in a probe reply's `requiredFeatures` that tells the prober to sync first. */
const MUST_SYNC_FLAG = 1n << 63n

/** Whether more than one version is missing. Copying in chunks does not help with a single value. */
export const lacksSeveralVersions = (ownVersion: bigint, peerVersion: bigint): boolean =>
  ownVersion + 1n < peerVersion

/** Whether a peer with the version `last` is at most paxos_max_join_drift versions behind this monitor. */
export const isWithinDrift = ({ state }: Turn, last: bigint): boolean =>
  last + BigInt(state.config.options.int('paxos_max_join_drift')) >= state.paxos.stored.lastCommitted

/** Returns `requiredFeatures` for the reply to a probe. Reads at most SHARE_BYTES_MAX plus one value. */
export const mustSyncFlag = (turn: Turn, { paxosLastVersion: last }: MMonProbe): bigint => {
  const { state } = turn
  const { lastCommitted } = state.paxos.stored
  if (last === 0n || !lacksSeveralVersions(last, lastCommitted) || !isWithinDrift(turn, last)) return 0n
  let bytes = 0
  for (const [, value] of paxosValues(state.store, last + 1n, lastCommitted)) {
    bytes += value.length
    if (bytes > limitsOf(state).shareBytesMax) return MUST_SYNC_FLAG
  }
  return 0n
}

/**
 * Returns `paxosLastVersion` for the reply to a probe. A Ceph monitor does not send its version, and syncs only if it is more than
 * paxos_max_join_drift versions behind. So the reply reports a version that is paxos_max_join_drift above the oldest version from which the
 * remaining values fit into one message.
 *
 * Only a member of a recovered quorum raises the version. Any other monitor may lack versions that the peer had before an interrupted sync,
 * and this field is the peer's only way to detect that (sync_last_committed_floor).
 *
 * Differs (timing): When a Ceph monitor probes a quorum and is missing more than 16 MiB of Paxos values, the reply reports a later version
 * than the true one, so that the Ceph monitor syncs the values in chunks. Ceph replies with the true version.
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

/** Whether a probe reply indicates that this monitor's missing values are too large for one message. */
export const lacksTooManyBytes = ({ state }: Turn, reply: MMonProbe): boolean =>
  reply.requiredFeatures === MUST_SYNC_FLAG &&
  lacksSeveralVersions(state.paxos.stored.lastCommitted, reply.paxosLastVersion)
