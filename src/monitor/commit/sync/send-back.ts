/**
 * Sends a monitor back to probing if it joins an election too far behind. After a pause, for example, a monitor may join without probing,
 * and so without syncing its missing values (missing-values.ts). Its COLLECT or LAST reveals its version. If the missing values are too
 * large for one message, that COLLECT or LAST is not passed to Paxos, and both monitors bootstrap. The peer bootstraps because it gets a
 * probe that makes its missing versions look trimmed.
 *
 * A peer that returns with the same version has not synced, and gets all values in one message.
 *
 * Differs (timing): A monitor that joins an election without probing, and is missing more than 16 MiB of Paxos values, is forced to probe
 * first. Ceph's monitors send it all values in one message.
 * Source: `Bootstrap` in spec/MonPaxos.tla; ceph src/mon/Monitor.cc handle_probe_probe, which bootstraps at such a probe.
 */
import { withEntry } from '#base/ordered.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { type MMonPaxos, PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { type MMonProbe, PROBE_OP } from '#ceph/message/mon-probe.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { limitsOf } from '#monitor/core/limits.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isCephMon } from '#monitor/detection/peer/support.ts'
import { rankOfConnection } from '#monitor/quorum/peer.ts'
import { probeMessage } from '#monitor/quorum/probe/probe.ts'
import { isWithinDrift, lacksSeveralVersions } from './missing-values.ts'

/** Makes the sender of `m` probe again if it is too far behind. Returns true in that case, and `m` must not be passed to Paxos. */
export const sendBackToProbing = (turn: Turn<'sync'>, connection: number, m: MMonPaxos): boolean => {
  const { phase, election, paxos, monmap, sync } = turn.state
  const { lastCommitted } = paxos.stored
  const expectedOp = phase === 'leader' ? PAXOS_OP.LAST : phase === 'peon' ? PAXOS_OP.COLLECT : undefined
  if (
    m.op !== expectedOp ||
    m.epoch !== election.epoch ||
    !lacksSeveralVersions(m.lastCommitted, lastCommitted)
  )
    return false
  const peerRank = rankOfConnection(turn, connection)
  const name = monmap.ranks[peerRank]
  if (name === undefined || sync.sentBack.get(peerRank) === m.lastCommitted) return false
  if (!exceedsShareLimit(turn, m.lastCommitted + 1n)) return false
  const reason = `mon.${name} lacks the versions after ${m.lastCommitted}, which are too large for one message`
  turn.reach('a monitor must sync before it joins')
  turn.log(0, `${reason}: it must copy them first`)
  turn.update({
    sync: {
      ...sync,
      sentBack: withEntry(sync.sentBack, peerRank, m.lastCommitted),
    },
  })
  turn.send(connection, probeMessage(turn, PROBE_OP.PROBE, { paxosFirstVersion: lastCommitted }))
  if (isCephMon(turn.state, name) && isWithinDrift(turn, m.lastCommitted))
    turn.send(connection, syncForcingReply(turn, m.lastCommitted))
  turn.defer({ _tag: 'Bootstrap', reason })
  return true
}

/**
 * Creates an unsolicited probe reply that makes a Ceph monitor sync. Ceph's monitor syncs only if it is more than paxos_max_join_drift
 * versions behind, and after the bootstrap every peer reports its true version. This reply reports a later version, and arrives first. The
 * peer has just been in an election, so it has no interrupted sync for which the true version would matter (missing-values.ts).
 *
 * Source: ceph src/mon/Monitor.cc handle_probe_reply, which does not check whether it has sent a probe.
 */
const syncForcingReply = (turn: Turn, peerVersion: bigint): MMonProbe => {
  const { monmap, paxos, config } = turn.state
  return probeMessage(turn, PROBE_OP.REPLY, {
    monmapBytes: monMapBytes(monmap),
    paxosFirstVersion: paxos.stored.firstCommitted,
    paxosLastVersion: peerVersion + BigInt(config.options.int('paxos_max_join_drift')) + 1n,
  })
}

/**
 * Whether the values from version `from` on exceed SHARE_BYTES_MAX. Uses the same point lookups as Paxos, and stops at the limit.
 */
const exceedsShareLimit = ({ state }: Turn, from: bigint): boolean => {
  const { firstCommitted, lastCommitted } = state.paxos.stored
  let bytes = 0
  for (let version = from > firstCommitted ? from : firstCommitted; version <= lastCommitted; version++) {
    bytes += state.store.get(PAXOS_PREFIX, String(version))?.length ?? 0
    if (bytes > limitsOf(state).shareBytesMax) return true
  }
  return false
}
