/** The size of the largest cluster that is predicted. Each PG is placed and kept in memory. */
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'

/** A cluster of 10,000 OSDs with 250 PGs on each has 830,000 PGs of three copies. */
export const PGS_MAX = 2 ** 21

/** A message if the pools have too many PGs in all, or are about to. */
export const whyTooManyPgs = ({ pools }: OsdMap): string | undefined => {
  let count = 0
  for (const { pgNum, pgNumTarget } of pools.values()) count += Math.max(pgNum, pgNumTarget)
  return count > PGS_MAX ? `the pools have ${count} PGs in all, and the limit is ${PGS_MAX}` : undefined
}
