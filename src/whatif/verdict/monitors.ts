/** Where the monitors run, and whether their quorum survives the failure of hosts, racks or other CRUSH buckets. */
import * as E from 'fp-ts/lib/Either.js'
import { type EntityAddrvec, ipOf, isBlankIp } from '../../codec/type/entity-addr.ts'
import { unpackAddrs } from '../../codec/type/packed-addrs.ts'
import { bucketOf, type CrushMap } from '../../map/crush/crush-map.ts'
import { devicesUnder, itemIdOfName, parentOf, typeOfItem } from '../../map/crush/location.ts'
import { osdIds, osdIsUp, type OsdMap, osdOf } from '../../map/osd-map/osd-map.ts'
import { siteOfMon } from '../../service/osdmap/stretch/site.ts'
import type { Snapshot } from '../dumps.ts'
import { doubt, type Finding, harm } from './finding.ts'
import { minQuorum } from '../../map/mon-map/rank.ts'

/** The place of a monitor that shares no failure domain with the OSDs. */
const NOWHERE = 'none'

export interface MonitorPlace {
  readonly name: string
  readonly ip: string
  /** The buckets that are known to contain the monitor. */
  readonly buckets: readonly number[]
  /** The buckets below those that may contain it too: none, those above hosts, or all. */
  readonly unknown: 'none' | 'racks' | 'all'
}

const ipsOf = (addrs: EntityAddrvec): readonly string[] => addrs.filter((addr) => !isBlankIp(addr)).map(ipOf)
const shortName = (name: string): string => (name.split('.')[0] ?? '').toLowerCase()

const pathOf = (crush: CrushMap, id: number): readonly number[] => {
  const parent = parentOf(crush, id)
  return parent === undefined ? [id] : [id, ...pathOf(crush, parent.id)]
}

const isHost = (crush: CrushMap, id: number): boolean => crush.typeNames.get(typeOfItem(crush, id)) === 'host'

const contains = (crush: CrushMap, outer: number, id: number): boolean =>
  outer === id || (bucketOf(crush, outer)?.items ?? []).some((item) => item < 0 && contains(crush, item, id))

/** Maps each host name and IP address to the buckets with OSDs on that machine. */
const hostsByIdentifier = ({ map, hostnames }: Snapshot): ReadonlyMap<string, ReadonlySet<number>> => {
  const hosts = new Map<string, Set<number>>()
  const add = (identifier: string, id: number): void =>
    void hosts.set(identifier, (hosts.get(identifier) ?? new Set<number>()).add(id))
  for (const [id, name] of map.crush.itemNames)
    if (isHost(map.crush, id) && !name.includes('~')) add(shortName(name), id)
  for (const osd of osdIds(map)) {
    const [parent, hostname, { clientAddrs, clusterAddrs }] = [
      parentOf(map.crush, osd),
      hostnames?.get(`osd.${osd}`),
      osdOf(map, osd),
    ]
    if (parent === undefined) continue
    if (hostname !== undefined) add(shortName(hostname), parent.id)
    for (const ip of ipsOf([clientAddrs, clusterAddrs].flatMap(unpackAddrs))) add(ip, parent.id)
  }
  return hosts
}

/**
 * Locates the monitors by `given` (monitor → bucket), by their names and addresses, or by their CRUSH location.
 * Errors: a message for an unknown name in `given`.
 */
export const locateMonitors = (
  snapshot: Snapshot,
  given: ReadonlyMap<string, string>,
): E.Either<string, readonly MonitorPlace[]> => {
  const {
    map: { crush },
    monmap,
    hostnames,
  } = snapshot
  for (const [name, place] of given) {
    if (monmap?.mons.has(name) !== true)
      return E.left(`--mon ${name}=${place}: the known monitors are: ${monmap?.ranks.join(', ') ?? 'none'}`)
    if (place !== NOWHERE && (itemIdOfName(crush, place) ?? 0) >= 0)
      return E.left(`--mon ${name}=${place}: expected a CRUSH bucket, or ${NOWHERE}`)
  }
  if (monmap === undefined) return E.right([])
  const hosts = hostsByIdentifier(snapshot)
  const machines = new Set(
    osdIds(snapshot.map).flatMap((osd) =>
      osdIsUp(snapshot.map, osd) ? (parentOf(crush, osd)?.id ?? []) : [],
    ),
  )
  const idsOf = (names: Iterable<string>): readonly number[] =>
    [...names].flatMap((name) => itemIdOfName(crush, name) ?? [])
  return E.right(
    [...monmap.mons.values()].map(({ name, publicAddrs, crushLoc }): MonitorPlace => {
      const [ips, place, hostname] = [ipsOf(publicAddrs), given.get(name), hostnames?.get(`mon.${name}`)]
      const at = (buckets: readonly number[], unknown: MonitorPlace['unknown']): MonitorPlace => ({
        name,
        ip: ips[0] ?? name,
        buckets,
        unknown,
      })
      if (place !== undefined) return at(idsOf([place]), 'none')
      const matches = [shortName(name), shortName(hostname ?? name), ...ips].map(
        (identifier) => hosts.get(identifier) ?? new Set<number>(),
      )
      // If all hosts have one address, they are not machines but buckets of a test cluster.
      const isShared = (ids: ReadonlySet<number>): boolean =>
        ids.size > 1 && [...machines].every((id) => ids.has(id))
      const own = matches.flatMap((ids) => (isShared(ids) ? [] : [...ids]))
      const declared = idsOf(crushLoc.values())
      if (
        own.length > 0 ||
        matches.some(isShared) ||
        crushLoc.has('host') ||
        (name === monmap.tiebreakerMon && declared.length === 0)
      )
        return at([...own, ...declared], 'none')
      // A container has its own address on any host. Rook, which runs monitors in containers, names them with letters.
      return at(declared, monmap.mons.size === 1 && name.length > 2 ? 'racks' : 'all')
    }),
  )
}

export interface QuorumReport {
  readonly findings: readonly Finding[]
  /** The monitors that are not known to be stopped. */
  readonly running: readonly string[]
}

/** A bucket that a step switches off or on. */
export interface PowerChange {
  readonly bucket: number
  readonly isOff: boolean
  /** The hierarchy at the time of that step. */
  readonly crush: CrushMap
}

/** The highest number of `monitors` that the failed buckets may contain. Monitors with different addresses are on different hosts. */
const countAtRisk = (monitors: readonly MonitorPlace[], failed: readonly PowerChange[]): number => {
  const mayContain = ({ crush, bucket }: PowerChange, { buckets }: MonitorPlace): boolean =>
    buckets.every((known) => pathOf(crush, bucket).includes(known))
  const hosts = failed.filter(({ crush, bucket }) => isHost(crush, bucket))
  const inRacks = monitors.filter(
    (mon) => mon.unknown !== 'none' && failed.some((one) => !hosts.includes(one) && mayContain(one, mon)),
  )
  const onHosts = monitors.filter(
    (mon) => mon.unknown === 'all' && !inRacks.includes(mon) && hosts.some((one) => mayContain(one, mon)),
  )
  const groups = [...new Set(onHosts.map(({ ip }) => ip))].map(
    (ip) => onHosts.filter((mon) => mon.ip === ip).length,
  )
  return groups
    .sort((a, b) => b - a)
    .slice(0, hosts.length)
    .reduce((sum, count) => sum + count, inRacks.length)
}

/** `changes` with one more; those that it supersedes are dropped. */
export const withPowerChange = (
  changes: readonly PowerChange[],
  change: PowerChange,
): readonly PowerChange[] => {
  const kept = changes.filter(({ bucket }) => !contains(change.crush, change.bucket, bucket))
  return change.isOff || kept.some(({ isOff }) => isOff) ? [...kept, change] : []
}

export const judgeQuorum = (
  { monmap, quorum }: Snapshot,
  map: OsdMap,
  places: readonly MonitorPlace[],
  changes: readonly PowerChange[],
): QuorumReport => {
  const failed = changes.filter(({ isOff }) => isOff)
  const members = places.filter(({ name }) => quorum?.includes(name) ?? true)
  const survivors = members.filter(
    ({ buckets }) =>
      changes.findLast(({ crush, bucket }) => buckets.some((id) => contains(crush, bucket, id)))?.isOff !==
      true,
  )
  const [running, uncertain] = [survivors.map(({ name }) => name), countAtRisk(survivors, failed)]
  const report = (...findings: readonly Finding[]): QuorumReport => ({ findings, running })
  const addQuorum = 'add `ceph quorum_status` or `ceph report` with --from'
  if (failed.length === 0) return report()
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
  if (running.length - uncertain < majority || countAtRisk(leaders, failed) === leaders.length)
    return report(
      doubt(`the quorum depends on the unknown location of ${unlocated.join(', ')}`, locate, 'unlocated'),
    )
  // In stretch mode, an OSD talks only to the monitors of its own site.
  const sites = monmap.stretchModeEnabled
    ? new Set(members.flatMap(({ name }) => siteOfMon(map, monmap, name) ?? []))
    : []
  for (const site of sites) {
    const [local, bucket] = [
      survivors.filter(({ name }) => siteOfMon(map, monmap, name) === site),
      itemIdOfName(map.crush, site),
    ]
    if (
      bucket !== undefined &&
      countAtRisk(local, failed) === local.length &&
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
