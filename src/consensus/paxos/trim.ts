/** Trimming old versions: the leader adds their removal to a proposal, so that every monitor trims the same ones. */
import { version } from '#base/brand.ts'
import { compact, erase, putU64, type Op } from '#ceph/store/transaction.ts'
import { PAXOS_PREFIX, type PaxosOptions, type PaxosState } from './state.ts'

/** Returns whether there are enough old versions to trim. Source: ceph src/mon/Paxos.h Paxos::should_trim. */
export const shouldTrim = ({ stored }: PaxosState, options: PaxosOptions): boolean =>
  stored.lastCommitted - stored.firstCommitted > options.versionsMin + options.trimMin

/**
 * Returns the trim operations to append to the next proposal; none while there is nothing to trim.
 *
 * At most one proposal at a time may carry them: call this again only after that proposal is committed or abandoned.
 *
 * Result: erases first … end − 1, sets `first_committed` to end = min(last − versionsMin, first + trimMax), and with
 *         mon_compact_on_trim allows every store to compact.
 * Source: ceph src/mon/Paxos.cc Paxos::trim; `Trim` in spec/MonSync.tla.
 */
export const trimOps = (state: PaxosState, options: PaxosOptions): readonly Op[] => {
  if (!shouldTrim(state, options)) return []
  const { firstCommitted: first, lastCommitted: last } = state.stored
  const maxEnd = first + options.trimMax
  const end = version(last - options.versionsMin < maxEnd ? last - options.versionsMin : maxEnd)
  if (first >= end) return []
  const eraseOps: Op[] = []
  for (let v = first; v < end; v = version(v + 1n)) eraseOps.push(erase(PAXOS_PREFIX, v.toString()))
  return [
    ...eraseOps,
    putU64(PAXOS_PREFIX, 'first_committed', end),
    ...(options.compactsOnTrim ? [compact(PAXOS_PREFIX, `${first - 1n}`, `${end}`)] : []),
  ]
}
