/**
 * The findings for stopping and destroying OSDs that do not follow from a single PG.
 *
 * Source: ceph src/mgr/DaemonServer.cc, the commands `osd ok-to-stop` and `osd safe-to-destroy`.
 */
import type { OptionsView } from '#ceph/config/view.ts'
import { ancestorName } from '#ceph/map/crush/location.ts'
import { osdExists, osdIds, osdIsDestroyed, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { canMarkDown } from '#service/osdmap/osd/may-mark.ts'
import { doubt, type Finding, harm, REMEDY } from './finding.ts'
import type { PgTracker } from './pg-tracker.ts'

const changedIds = (before: OsdMap, after: OsdMap): readonly number[] =>
  before.osds === after.osds ? [] : osdIds(before).filter((osd) => before.osds[osd] !== after.osds[osd])

export const createdOsds = (before: OsdMap, after: OsdMap): readonly number[] =>
  changedIds(after, before).filter(
    (osd) => !osdExists(before, osd) || (osdIsDestroyed(before, osd) && !osdIsDestroyed(after, osd)),
  )

export const stoppedOsds = (before: OsdMap, after: OsdMap): readonly number[] =>
  changedIds(before, after).filter((osd) => osdIsUp(before, osd) && !osdIsUp(after, osd))

/** The OSDs whose data is given up: they are removed, destroyed or declared lost. */
export const wipedOsds = (before: OsdMap, after: OsdMap): readonly number[] =>
  changedIds(before, after).filter(
    (osd) =>
      !osdExists(after, osd) ||
      (osdIsDestroyed(after, osd) && !osdIsDestroyed(before, osd)) ||
      before.osds[osd]?.info.lostAt !== after.osds[osd]?.info.lostAt,
  )

export const stopFindings = ({ initial: { unknown, searching } }: PgTracker): readonly Finding[] => [
  ...(unknown === 0
    ? []
    : [
        doubt(
          `OSDs stop while the state of ${unknown} PGs is unknown`,
          REMEDY.statistics,
          'unreported',
          Infinity,
        ),
      ]),
  ...(searching === 0
    ? []
    : [doubt(`${searching} PGs lack objects that the stopped OSDs may have`, REMEDY.recovery)]),
]

/** For OSDs whose processes end: requests wait for them until the monitors mark them down. */
export const undetectedFindings = (
  options: OptionsView,
  before: OsdMap,
  stopped: readonly number[],
  { loads }: PgTracker,
): readonly Finding[] => {
  const { length } = stopped.filter(
    (osd, i) =>
      !canMarkDown(options, before, i, osd) && (loads[osd]?.pgs ?? 0) + (loads[osd]?.pgsOut ?? 0) > 0,
  )
  return length === 0
    ? []
    : [
        harm(
          `requests wait for ${length} stopped OSDs, which nodown or mon_osd_min_up_ratio keeps marked up`,
          'nodown',
          length,
        ),
      ]
}

/**
 * For a machine that stops. Without power, it refuses no connection, so its OSDs stay up until enough others have reported them.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_failure, handle_osd_timeouts.
 */
export const reporterFindings = (options: OptionsView, map: OsdMap): readonly Finding[] => {
  const [level, needed] = [
    options.string('mon_osd_reporter_subtree_level'),
    options.int('mon_osd_min_down_reporters'),
  ]
  const reporters = new Set<string | number>()
  for (let osd = 0; osd < map.osds.length && reporters.size < needed; osd++)
    if (osdIsUp(map, osd)) reporters.add(ancestorName(map.crush, osd, level) ?? osd)
  // Without any OSD, no PG is left that could wait.
  return reporters.size >= needed || reporters.size === 0
    ? []
    : [
        doubt(
          `after a loss of power, requests wait for ${options.int('mon_osd_report_timeout')} s: it takes OSDs of ${needed} ${level}s to report a dead OSD, and ${reporters.size} would be left`,
          'stop the OSDs first, as `down osd.ID` does, or lower mon_osd_min_down_reporters',
          'reporters',
        ),
      ]
}

/** Only OSDs that are down can be wiped, and such an OSD is safe to destroy only while all PGs are active+clean. */
export const wipeFindings = ({ totals: { unclean }, initial }: PgTracker): readonly Finding[] =>
  unclean === 0
    ? []
    : [
        doubt(
          `an OSD's data is given up while ${unclean} PGs are not known to be active+clean, which \`ceph osd safe-to-destroy\` refuses`,
          initial.unknown === unclean ? REMEDY.statistics : REMEDY.recovery,
          'wipe',
          unclean,
        ),
      ]
