/** The PGs that were still being created. One that an OSD has is not created again, because an empty copy could replace it. */
import { finishWork } from '#base/work.ts'
import { pgKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import type { Options } from '#ceph/config/options.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { type CreatingPgs, newCreatingPg } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { updateCreatingPgs } from '#service/osdmap/pg/creating-pgs/update.ts'
import type { History } from '../history.ts'
import type { OsdContents } from '../osd/contents.ts'
import { osdsWithData } from '../osd/verified.ts'
import { allPoolsCreated } from '../renew.ts'
import { osdNames, type Row, shortList } from '../text.ts'

export const findCreatingPgs = (
  { newest: map, first }: History,
  osds: readonly OsdContents[],
  lost: ReadonlySet<number>,
  context: { readonly options: Options; readonly release: number },
): { readonly creating: CreatingPgs; readonly rows: readonly Row[] } => {
  const existing = new Set(osds.flatMap(({ pgs }) => pgs))
  const missing = [...map.pools]
    .filter(([, { flags }]) => (flags & POOL_FLAG.CREATING) !== 0n)
    .flatMap(([pool, { pgNum }]) => Array.from({ length: pgNum }, (_, seed) => pgKey({ pool, seed })))
    .filter((pg) => !existing.has(printPgKey(pg)))
  if (missing.length === 0) return { creating: allPoolsCreated(map), rows: [] }
  const names = shortList(missing.map(printPgKey))
  // Monitors trim no map while PGs are being created, so an OSD that went down before the oldest map cannot have them.
  const unread = osdsWithData(map).filter(
    (osd) => osdOf(map, osd).info.downAt >= first && !lost.has(osd) && !osds.some((one) => one.osd === osd),
  )
  if (unread.length > 0)
    throw new Error(
      `the PGs ${names} were being created, and may exist on ${osdNames(unread)}. Add each of these OSDs to --osd or to --lost-osd`,
    )
  const pgs = new Map(missing.map((pg) => [pg, newCreatingPg(map.epoch, map.modified)]))
  const inc = emptyIncremental(map.fsid, map.epoch, map.modified)
  const change = { creating: { ...allPoolsCreated(map), pgs }, created: new Set([]), inc, map, next: map }
  return {
    creating: finishWork(updateCreatingPgs(context, change)),
    rows: [['PGs', `${names}: were being created, are on no OSD, and will be created`]],
  }
}
