/** Whether the monitors keep their quorum when machines stop, and whether the OSDs of a stretch cluster still reach one. */
import { devicesUnder, itemIdOfName } from '#ceph/map/crush/location.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { osdIds, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { siteOfMon, siteOfOsd } from '#service/osdmap/stretch/site.ts'
import type { Snapshot } from '../dumps.ts'
import { NOWHERE } from '../machines.ts'
import { countAtRisk, type Power } from '../power.ts'
import { doubt, type Finding, harm } from './finding.ts'

export interface QuorumReport {
  readonly findings: readonly Finding[]
  /** The monitors that are not known to be stopped. */
  readonly running: readonly string[]
}

/** For OSDs that a step puts into a site without monitors. Source: ceph src/mon/Monitor.cc Monitor::session_stretch_allowed. */
export const siteFindings = ({ monmap }: Snapshot, before: OsdMap, after: OsdMap): readonly Finding[] => {
  if (monmap?.stretchModeEnabled !== true || !after.stretchMode.enabled || before.crush === after.crush)
    return []
  const countStranded = (map: OsdMap): number => {
    const sites = monmap.ranks.flatMap(
      (name) => itemIdOfName(map.crush, siteOfMon(map, monmap, name) ?? '') ?? [],
    )
    return osdIds(after).filter((osd) => osdIsUp(after, osd) && !sites.includes(siteOfOsd(map, osd) ?? 0))
      .length
  }
  return countStranded(after) > countStranded(before)
    ? [
        doubt(
          "OSDs get into a site without monitors, and Ceph's monitors turn them away",
          'keep them in one of the two sites',
        ),
      ]
    : []
}

export const judgeQuorum = ({ monmap, quorum }: Snapshot, map: OsdMap, power: Power): QuorumReport => {
  const places = power.machines.places.flatMap((place) =>
    place.daemon.startsWith('mon.') ? [{ ...place, name: place.daemon.slice('mon.'.length) }] : [],
  )
  const members = places.filter(({ name }) => quorum?.includes(name) ?? true)
  const survivors = members.filter(({ daemon }) => !power.off.has(daemon))
  const [running, uncertain] = [survivors.map(({ name }) => name), countAtRisk(survivors, power)]
  const report = (...findings: readonly Finding[]): QuorumReport => ({ findings, running })
  const addQuorum = 'add a current `ceph quorum_status` or `ceph report` with --from, and no older one'
  if (power.off.size + power.areas.length === 0) return report()
  if (monmap === undefined) return report(doubt('the monitors are unknown, and may stop too', addQuorum))
  if (running.length - uncertain === members.length) return report()
  const majority = minQuorum(places.length)
  if (running.length < majority)
    return report(
      harm(`the monitors lose their quorum: ${running.length} of ${places.length} are left`, 'quorum'),
    )
  const leaders = survivors.filter(
    ({ name }) => !monmap.disallowedLeaders.has(name) && name !== monmap.tiebreakerMon,
  )
  if (leaders.length === 0) return report(harm('no monitor that may lead is left', 'quorum'))
  const unlocated = survivors.filter(({ unknown }) => unknown !== 'none').map(({ name }) => `mon.${name}`)
  const locate = `say where each runs with --mon NAME=BUCKET, or --mon NAME=${NOWHERE}`
  if (running.length - uncertain < majority || countAtRisk(leaders, power) === leaders.length)
    return report(
      doubt(`the quorum depends on the unknown location of ${unlocated.join(', ')}`, locate, 'unlocated'),
    )
  // In stretch mode, an OSD talks only to the monitors of its own site.
  const sites =
    monmap.stretchModeEnabled && map.stretchMode.enabled
      ? new Set(members.flatMap(({ name }) => siteOfMon(map, monmap, name) ?? []))
      : []
  for (const site of sites) {
    const [local, bucket] = [
      survivors.filter(({ name }) => siteOfMon(map, monmap, name) === site),
      itemIdOfName(map.crush, site),
    ]
    if (
      bucket !== undefined &&
      countAtRisk(local, power) === local.length &&
      devicesUnder(map.crush, bucket).some((osd) => osdIsUp(map, osd))
    )
      return report(
        doubt(
          `the OSDs of ${site} may be left without a monitor in their site`,
          local.length === 0 ? 'keep a monitor of that site running' : locate,
        ),
      )
  }
  return quorum === undefined
    ? report(doubt('a monitor may stop, and it is unknown whether all others are in the quorum', addQuorum))
    : report()
}
