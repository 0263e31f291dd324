/** Decodes the monmaps that peer monitors send, refuses those that this monitor cannot use, and decides which are newer than its own. */
import * as E from 'fp-ts/lib/Either.js'
import { RANK_MAX } from '#base/brand.ts'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeMonMap, type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { haveSameVoters } from '#ceph/map/mon-map/rank.ts'
import type { MMonElection } from '#ceph/message/mon-election.ts'
import type { MMonProbe } from '#ceph/message/mon-probe.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { storedMonmap } from '#service/monmap/stored-map.ts'
import { isInjected } from './injected-monmap.ts'

/**
 * Decodes and validates a peer's monmap.
 *
 * Errors: the reason why the monmap is unusable: it cannot be decoded, belongs to another cluster, has too many monitors, or
 *         its ranks do not list every monitor exactly once.
 */
export const decodePeerMonmap = (turn: Turn, bytes: Buffer): E.Either<string, MonMap> => {
  const decoded = decodeFrom(decodeMonMap, bytes)
  if (E.isLeft(decoded)) return E.left(describeDecodeError(decoded.left))
  const { fsid, ranks, mons } = decoded.right
  if (fsid !== turn.state.config.fsid) return E.left(`it belongs to cluster ${fsid}`)
  if (new Set(ranks).size !== mons.size || ranks.length !== mons.size)
    return E.left('its ranks do not contain each monitor once')
  if (ranks.length > RANK_MAX + 1) return E.left(`it has more than ${RANK_MAX + 1} monitors`)
  return decoded
}

/** The sender's last committed version; 0 if the message does not tell. */
export const versionOfSender = (m: MMonProbe | MMonElection): bigint =>
  m._tag === 'MMonProbe' ? m.paxosLastVersion : (m.storeInfo?.version ?? 0n)

/**
 * Whether a peer's monmap replaces this monitor's. An injected monmap can have the epoch of another one. The one that this monitor's log
 * has committed then counts, and otherwise that of the longer log. The bytes decide a tie, so that both sides decide alike.
 *
 * Differs (safe): Of two different monmaps with one epoch, all monitors choose the same before they vote. Ceph's monitors compare only
 * the epochs, and form a quorum whose members have different monmaps.
 * Source: `IsNewer` in spec/MonMembership.tla.
 */
export const isNewerMonmap = (
  { monmap, store, paxos }: MonitorState,
  peerMap: MonMap,
  peerVersion: bigint,
): boolean => {
  if (peerMap.epoch !== monmap.epoch) return peerMap.epoch > monmap.epoch
  if (monmap.epoch === 0 || haveSameVoters(peerMap, monmap)) return false
  const committed = isInjected(store, monmap.epoch) ? undefined : storedMonmap(store, monmap.epoch)
  if (committed !== undefined) return haveSameVoters(peerMap, committed)
  const { lastCommitted } = paxos.stored
  return peerVersion === lastCommitted
    ? monMapBytes(peerMap).compare(monMapBytes(monmap)) > 0
    : peerVersion > lastCommitted
}
