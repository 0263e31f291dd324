/**
 * The CRUSH tree with the state of its OSDs, as the status page shows it.
 *
 * Limits: with more than OSDS_SHOWN_MAX OSDs, only those that are not up and in are listed; ROWS_MAX rows in total.
 */
import { bucketOf } from '#ceph/map/crush/crush-map.ts'
import { classOfItem, crushTree, type TreeItem } from '#ceph/map/crush/tree.ts'
import { weightFraction } from '#ceph/map/osd-map/dump.ts'
import {
  countInOsds,
  countOsds,
  countUpOsds,
  osdExists,
  osdIds,
  osdIsIn,
  osdStatus,
  type OsdMap,
} from '#ceph/map/osd-map/osd-map.ts'
import type { BucketRow, Counts, OsdRow, OsdTree } from './page-data.ts'

const OSDS_SHOWN_MAX = 1000
const ROWS_MAX = 5000

type Mutable<A> = { -readonly [K in keyof A]: A[K] }

const osdRow = (map: OsdMap, { id, depth, weight }: TreeItem): OsdRow => ({
  depth,
  name: `osd.${id}`,
  weight,
  deviceClass: classOfItem(map.crush, id) ?? '',
  state: osdExists(map, id) ? osdStatus(map, id) : 'missing',
  isIn: osdIsIn(map, id),
  reweight: weightFraction(map.osds[id]?.weight ?? 0),
})

export const buildOsdTree = (map: OsdMap): OsdTree => {
  const { crush } = map
  const items = crushTree(crush)
  const idsInTree = new Set(items.map(({ id }) => id))
  const strays = osdIds(map).filter((id) => !idsInTree.has(id))
  const allItems = [...items, ...strays.map((id) => ({ id, parent: 0, depth: 0, weight: 0, children: [] }))]
  const isLarge = countOsds(map) > OSDS_SHOWN_MAX
  const rows: (BucketRow | OsdRow)[] = []
  /** The counts of the buckets above the current row, by depth. */
  const ancestorCounts: Mutable<Counts>[] = []
  for (const item of allItems) {
    ancestorCounts.length = item.depth
    if (item.id < 0) {
      const counts = { osds: 0, up: 0, in: 0 }
      ancestorCounts.push(counts)
      const type = crush.typeNames.get(bucketOf(crush, item.id)?.type ?? 0) ?? ''
      const name = crush.itemNames.get(item.id) ?? ''
      rows.push({ depth: item.depth, name, weight: item.weight, type, counts })
      continue
    }
    const row = osdRow(map, item)
    for (const counts of ancestorCounts) {
      counts.osds += 1
      counts.up += Number(row.state === 'up')
      counts.in += Number(row.isIn)
    }
    if (!isLarge || row.state !== 'up' || !row.isIn) rows.push(row)
  }
  const shownRows = rows.slice(0, ROWS_MAX)
  return {
    counts: { osds: countOsds(map), up: countUpOsds(map), in: countInOsds(map) },
    rows: shownRows,
    hiddenCount: allItems.length - shownRows.length,
  }
}
