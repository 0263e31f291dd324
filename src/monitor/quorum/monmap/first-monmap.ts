/** The first committed monmap, which adds an epoch and a date to the monmap with which the first quorum was formed. */
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { haveSameVoters } from '#ceph/map/mon-map/rank.ts'
import { UNNAMED_PREFIX } from '#ceph/map/mon-map/seed.ts'
import { ownRelease } from '#monitor/core/release.ts'
import type { Turn } from '#monitor/core/turn.ts'

/**
 * Whether the monmap is the first committed one and has the same monitors as `before`, so that no new election is needed.
 * False for a single monitor: a new election costs it no time, and its cluster log is then the same as Ceph's.
 * False if it lists a member only by its address: that member leaves to ask for its name, and the leader would wait for it.
 *
 * Differs (timing): Ceph's monitors hold a new election after the first monmap is committed; a quorum of several Monclave
 * monitors continues without one.
 */
export const isFirstMapWithSameMonitors = ({ state }: Turn, before: MonMap): boolean => {
  const { monmap, lease, election, quorum } = state
  return (
    before.epoch === 0 &&
    monmap.ranks.length > 1 &&
    lease.rule === 'strict' &&
    ownRelease(state).release === election.self.release &&
    haveSameVoters(monmap, before) &&
    !quorum.ranks.some((rank) => monmap.ranks[rank]?.startsWith(UNNAMED_PREFIX))
  )
}
