/**
 * The checks that take the place of Monclave's markers (service/osdmap/restored.ts), which Ceph's monitor ignores. It serves its osdmap at
 * once, and an OSD deletes the pools that this map lacks.
 */
import { osdExists, osdIds, osdIsDestroyed, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { History, OsdmapSource } from '../history.ts'
import { osdNames, osdRowOf, type Row } from '../text.ts'

export const osdsWithData = (map: OsdMap): readonly number[] =>
  osdIds(map).filter((osd) => osdExists(map, osd) && !osdIsDestroyed(map, osd))

export const heldBackOsds = ({ isWhole, first, newest }: History): readonly number[] =>
  osdsWithData(newest).filter((osd) => {
    const { upFrom, downAt } = osdOf(newest, osd).info
    return !isWhole && !osdIsUp(newest, osd) && upFrom > 0 && downAt < first
  })

/** Parses the values of `--lost-osd`. */
export const lostOsdsOf = (texts: readonly string[], map: OsdMap): ReadonlySet<number> =>
  new Set(
    texts.map((text) => {
      const osd = Number(/^(?:osd\.)?(\d+)$/.exec(text)?.[1])
      if (osdsWithData(map).includes(osd)) return osd
      throw new Error(`--lost-osd ${text}: the newest osdmap has no such OSD; write an id such as 3`)
    }),
  )

/** Leaves out removed OSDs and replaced disks, which say nothing about the OSD that has their id now. A running OSD has no `uuid` here. */
export const presentOsds = <A extends { readonly osd: number; readonly uuid?: string }>(
  map: OsdMap,
  osds: readonly A[],
): readonly A[] => {
  const ids = new Set(osdsWithData(map))
  return osds.filter(({ osd, uuid }) => ids.has(osd) && (uuid === undefined || uuid === osdOf(map, osd).uuid))
}

/** Throws unless each OSD is safe with `history`, or lost. Returns the plan's rows about the OSDs that were not read. */
export const verifyOsds = (
  history: History,
  read: readonly (OsdmapSource & { readonly osd: number })[],
  lost: ReadonlySet<number>,
): readonly Row[] => {
  const { newest, first, isWhole } = history
  const readIds = new Set(read.map(({ osd }) => osd))
  const unread = osdsWithData(newest).filter((osd) => !readIds.has(osd) && !lost.has(osd))
  const up = unread.filter((osd) => osdIsUp(newest, osd))
  if (up.length > 0)
    throw new Error(
      `${osdNames(up)}: up in osdmap ${newest.epoch}, but not read, and so possibly with a newer one. Stop each, and add its directory or export to --osd; or, if it will never start again, add it to --lost-osd`,
    )
  const lagging = read.filter(({ last }) => !isWhole && last + 1 < first).map(({ osd }) => osd)
  const behind = [...new Set([...heldBackOsds(history), ...lagging])].filter((osd) => !lost.has(osd))
  if (behind.length > 0)
    throw new Error(
      `${osdNames(behind)}: would serve old data, because the osdmaps before ${first} are missing. Add an OSD that has them to --osd; or never start these again, and add them to --lost-osd`,
    )
  const down = unread.filter((osd) => osdOf(newest, osd).info.upFrom > 0)
  return [
    ...osdRowOf('lost OSDs', [...lost], 'never start them again with their old data'),
    ...osdRowOf(
      'not read',
      down,
      `down in osdmap ${newest.epoch}. Start one only if it has not run since then, or read it too`,
    ),
  ]
}
