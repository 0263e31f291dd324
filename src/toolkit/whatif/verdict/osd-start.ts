/**
 * What an OSD does to the CRUSH map when it starts: it moves itself into the bucket with its host's name, and sets a missing class.
 * Neither is rehearsed, because each OSD may have its own `crush_location`, which the input does not show.
 *
 * Source: ceph src/osd/OSD.cc OSD::update_crush_location, update_crush_device_class; src/crush/CrushLocation.cc init_on_startup.
 */
import { RULE_OP } from '#ceph/map/crush/crush-map.ts'
import { isShadowItem, parentOf } from '#ceph/map/crush/location.ts'
import { classOfItem } from '#ceph/map/crush/tree.ts'
import { osdIds, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '../dumps.ts'
import { truncatedList } from '../name-list.ts'
import type { OsdLimits } from '../osd-limits.ts'
import { isNew } from '../power.ts'
import { doubt, type Finding } from './finding.ts'

const KEEP_PLACE =
  'if the OSDs have osd_crush_update_on_start = false or the right crush_location, pass --set osd_crush_update_on_start=false'

/** Ceph uses the short host name. Rook passes the node's name, with dashes for dots. */
const bucketNamesOf = (hostname: string): readonly string[] => [
  hostname.replace(/\..*/, ''),
  hostname.replaceAll('.', '-'),
]

const hasRuleWithClass = ({ crush }: OsdMap): boolean =>
  crush.rules.some((rule) =>
    rule?.steps.some(({ op, arg1 }) => op === RULE_OP.take && isShadowItem(crush, arg1)),
  )

const findingsFor = (osds: readonly number[], reason: string, remedy: string): readonly Finding[] =>
  osds.length === 0
    ? []
    : [doubt(`${reason}: ${truncatedList(osds.map((osd) => `osd.${osd}`))}`, remedy, reason, osds.length)]

export const startFindings = (
  { map: first, hostnames }: Snapshot,
  { movesOnStart, setsClassOnStart }: OsdLimits,
  before: OsdMap,
  after: OsdMap,
): readonly Finding[] => {
  if (before.osds === after.osds) return []
  const { crush } = after
  const started = osdIds(after).filter((osd) => osdIsUp(after, osd) && !osdIsUp(before, osd))
  // The steps that create an OSD also say where it runs.
  const movable = started.filter((osd) => movesOnStart && !isNew(first, after, osd))
  const isMisplaced = (osd: number): boolean => {
    const hostname = hostnames?.get(`osd.${osd}`)
    const bucket = crush.itemNames.get(parentOf(crush, osd)?.id ?? osd) ?? ''
    return hostname !== undefined && !bucketNamesOf(hostname).includes(bucket)
  }
  return [
    ...findingsFor(
      movable.filter(isMisplaced),
      "an OSD that starts moves itself into the bucket with its host's name, and these are elsewhere",
      KEEP_PLACE,
    ),
    ...findingsFor(
      movable.filter((osd) => hostnames?.has(`osd.${osd}`) !== true),
      "an OSD that starts moves itself into the bucket with its host's name, which is unknown for",
      `add \`ceph osd metadata\` with --from; ${KEEP_PLACE}`,
    ),
    ...findingsFor(
      started.filter(
        (osd) => setsClassOnStart && classOfItem(crush, osd) === undefined && hasRuleWithClass(after),
      ),
      'an OSD that starts without a device class gets that of its disk, and may then get PGs',
      'write `osd crush set-device-class` before the start, or pass --set osd_class_update_on_start=false',
    ),
  ]
}
