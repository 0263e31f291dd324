/** What `down` and `up` stop and start, and what is switched off after some steps. */
import * as E from 'fp-ts/lib/Either.js'
import { bucketOf, type CrushMap } from '#ceph/map/crush/crush-map.ts'
import { devicesUnder, itemIdOfName, parentOf } from '#ceph/map/crush/location.ts'
import { osdExists, osdIsDestroyed, osdIsIn, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { type FirstNames, firstNamesOf, followBuckets } from './bucket-names.ts'
import { isHost, type Machine, type Machines, type Place } from './machines.ts'

/** A host or a larger bucket that is switched off, and may contain daemons of unknown place. */
interface Area {
  readonly isHost: boolean
  /** The only type of daemons that has stopped there, such as `mon`; undefined for all. */
  readonly type?: string
  /** Its buckets, and those above them, by their first names; see bucket-names.ts. */
  readonly path: readonly string[]
  readonly buckets: readonly string[]
}

/** What a name after `down` or `up` stands for. */
export interface Target {
  readonly osds: readonly number[]
  /** The OSDs that are named one by one. */
  readonly named: readonly number[]
  readonly daemons: readonly string[]
  readonly areas: readonly Area[]
  /** The daemons that are included only because they share a machine. */
  readonly neighbours: readonly string[]
}

/** An OSD that cephadm is draining. */
export interface Removal {
  readonly osd: number
  /** Whether it will be destroyed instead of purged. */
  readonly keepsId: boolean
  /** Its former CRUSH weight. */
  readonly weight: number
}

export interface Power {
  readonly machines: Machines
  /** The map before the first step. */
  readonly first: OsdMap
  /** The monitors and MDSs that are stopped. */
  readonly off: ReadonlySet<string>
  readonly areas: readonly Area[]
  /** For each OSD that a `down` has included: whether it has been running. */
  readonly hasRun: ReadonlyMap<number, boolean>
  /** Whether any step has switched off a machine. */
  readonly wasUsed: boolean
  readonly firstNames: FirstNames
  /** The OSDs that cannot start, because their key, disk or service is gone. */
  readonly disabled: readonly number[]
  readonly removals: readonly Removal[]
  /** The hosts whose monitors and MDSs are removed, and so do not start with them. */
  readonly drained: readonly Target[]
}

export const initialPower = (machines: Machines, first: OsdMap): Power => ({
  machines,
  first,
  off: new Set(),
  areas: [],
  hasRun: new Map(),
  wasUsed: false,
  firstNames: new Map(),
  disabled: [],
  removals: [],
  drained: [],
})

/** Follows a change of the map. What is known about a removed OSD does not apply to the next one with its id. */
export const followMap = (power: Power, before: OsdMap, after: OsdMap): Power => {
  const remains = (osd: number): boolean => osdExists(after, osd) && !osdIsDestroyed(after, osd)
  return {
    ...power,
    firstNames: followBuckets(power.firstNames, before.crush, after.crush),
    disabled: power.disabled.filter(remains),
    removals: power.removals.filter(({ osd }) => remains(osd)),
  }
}

const pathOf = (crush: CrushMap, id: number): readonly number[] => {
  const parent = parentOf(crush, id)
  return parent === undefined ? [id] : [id, ...pathOf(crush, parent.id)]
}

const bucketsUnder = (crush: CrushMap, id: number): readonly number[] =>
  id >= 0 ? [] : [id, ...(bucketOf(crush, id)?.items ?? []).flatMap((item) => bucketsUnder(crush, item))]

/** The id of an OSD or a bucket. */
export const itemNamed = (map: OsdMap, name: string): number | undefined => {
  const idText = /^(?:osd\.)?(\d+)$/.exec(name)?.[1]
  const id = itemIdOfName(map.crush, name) ?? (idText === undefined ? undefined : Number(idText))
  return id !== undefined && (id < 0 || osdExists(map, id)) ? id : undefined
}

/** Whether a step has created the OSD, possibly with the id of an old one. */
export const isNew = (first: OsdMap, map: OsdMap, osd: number): boolean =>
  !osdExists(first, osd) || !osdExists(map, osd) || osdOf(first, osd).uuid !== osdOf(map, osd).uuid

/** The machines of one bucket, without those of the buckets in it. A bucket that a step has created has those of its OSDs. */
const machinesOf = ({ machines, first, firstNames }: Power, map: OsdMap, id: number): readonly Machine[] => {
  const known = firstNamesOf(firstNames, map.crush, id).flatMap((name) => {
    const firstId = itemIdOfName(first.crush, name)
    const isMachine = firstId === undefined ? isHost(map.crush, id) : isHost(first.crush, firstId)
    return [...(machines.ofBucket.get(name) ?? (isMachine ? [machines.named(name) ?? []].flat() : []))]
  })
  if (known.length > 0) return known
  return (bucketOf(map.crush, id)?.items ?? [])
    .filter((osd) => osd >= 0 && !isNew(first, map, osd))
    .flatMap((osd) => {
      const bucket = first.crush.itemNames.get(parentOf(first.crush, osd)?.id ?? osd) ?? ''
      return [...(machines.ofBucket.get(bucket) ?? [])].filter(({ osds }) => osds.includes(osd))
    })
}

const hostsOf = (crush: CrushMap, osds: readonly number[]): readonly number[] =>
  [...new Set(osds.flatMap((osd) => parentOf(crush, osd)?.id ?? []))].filter((id) => isHost(crush, id))

/** The target for an OSD or a bucket, or for a machine that is no bucket. */
export const targetOfItem = (power: Power, map: OsdMap, item: number | Machine): Target => {
  const [{ machines, first, firstNames }, { crush }] = [power, map]
  if (typeof item === 'number' && item >= 0)
    return { osds: [item], named: [item], daemons: [], areas: [], neighbours: [] }
  const isBucket = typeof item === 'number'
  const inner = isBucket ? bucketsUnder(crush, item) : []
  const stopping = new Set(isBucket ? inner.flatMap((id) => machinesOf(power, map, id)) : [item])
  const own = new Set(isBucket ? devicesUnder(crush, item).filter((osd) => osdExists(map, osd)) : [])
  const firstOsds = [...stopping].flatMap(({ osds }) => osds)
  const firstHosts = hostsOf(first.crush, firstOsds).flatMap((id) => first.crush.itemNames.get(id) ?? [])
  const kept = firstOsds.filter((osd) => !own.has(osd) && !isNew(first, map, osd))
  const hosts = hostsOf(crush, kept)
  const added = [...new Set([...hosts, ...firstHosts.flatMap((name) => itemIdOfName(crush, name) ?? [])])]
    .flatMap((id) => devicesUnder(crush, id))
    .filter((osd) => !own.has(osd) && osdExists(map, osd) && isNew(first, map, osd))
  const others = [...kept, ...added]
  const namesOf = (id: number): readonly string[] => firstNamesOf(firstNames, crush, id)
  const buckets = [...new Set([...[...inner, ...hosts].flatMap(namesOf), ...firstHosts])]
  const daemons = machines.places
    .filter(
      (place) =>
        place.machines.some((one) => stopping.has(one)) ||
        place.buckets.some((name) => buckets.includes(name)),
    )
    .map(({ daemon }) => daemon)
  const present = [...(isBucket ? [item] : []), ...hosts].flatMap((id) => pathOf(crush, id)).flatMap(namesOf)
  // A machine stays in its rack when its bucket is removed.
  const path =
    present.length > 0
      ? present
      : hostsOf(first.crush, firstOsds)
          .flatMap((id) => pathOf(first.crush, id))
          .flatMap((id) => first.crush.itemNames.get(id) ?? [])
  return {
    osds: [...own, ...others],
    named: [],
    daemons,
    areas: [{ isHost: !isBucket || isHost(crush, item), path, buckets }],
    neighbours: [...daemons, ...others.map((osd) => `osd.${osd}`)],
  }
}

/** Errors: a message for an unknown name. */
export const targetOf = (power: Power, map: OsdMap, names: readonly string[]): E.Either<string, Target> => {
  if (names.length === 0) return E.left('name an OSD or a CRUSH bucket, such as osd.3, a host or a rack')
  const targets: Target[] = []
  for (const name of names) {
    const isDaemon = /^(?:osd|mon|mds)\./.test(name)
    const item = itemNamed(map, name) ?? (isDaemon ? undefined : power.machines.named(name))
    if (item !== undefined) targets.push(targetOfItem(power, map, item))
    else if (power.machines.places.some(({ daemon }) => daemon === name))
      targets.push({ osds: [], named: [], daemons: [name], areas: [], neighbours: [] })
    else
      return E.left(
        `there is no OSD or CRUSH bucket ${name}, and no such machine or daemon; \`osd tree\` lists the buckets`,
      )
  }
  const all = <A>(part: (target: Target) => readonly A[]): readonly A[] => [...new Set(targets.flatMap(part))]
  return E.right({
    osds: all(({ osds }) => osds),
    named: all(({ named }) => named),
    daemons: all(({ daemons }) => daemons),
    areas: all(({ areas }) => areas),
    neighbours: all(({ neighbours }) => neighbours),
  })
}

/** The OSDs, the monitors or the MDSs of a host. */
export const daemonsOfType = (host: Target, type: string): Target => {
  const isOfType = (daemon: string): boolean => daemon.startsWith(`${type}.`)
  return type === 'osd'
    ? { ...host, daemons: [], areas: [], neighbours: [] }
    : {
        osds: [],
        named: [],
        daemons: host.daemons.filter(isOfType),
        areas: host.areas.map((area) => ({ ...area, type })),
        neighbours: host.neighbours.filter(isOfType),
      }
}

/** Undefined if the host is unknown. */
export const osdsOfHost = (
  power: Power,
  map: OsdMap,
  host: string | undefined,
): readonly number[] | undefined => {
  const target = targetOf(power, map, host === undefined ? [] : [host])
  return E.isRight(target) ? target.right.osds : undefined
}

const areasOutside = (areas: readonly Area[], others: readonly Area[]): readonly Area[] =>
  areas.filter(
    ({ buckets, type }) =>
      !others.some(
        (other) => (other.type ?? type) === type && buckets.every((name) => other.buckets.includes(name)),
      ),
  )

/** `map` is the map before the step. */
export const switchedOff = (power: Power, map: OsdMap, { osds, daemons, areas }: Target): Power => ({
  ...power,
  off: new Set([...power.off, ...daemons]),
  areas: areas
    .filter(({ buckets }) => buckets.length > 0)
    .reduce((all, area) => [...areasOutside(all, [area]), area], power.areas),
  hasRun: new Map([
    ...power.hasRun,
    ...osds.map((osd) => [osd, osdIsUp(map, osd) || power.hasRun.get(osd) === true] as const),
  ]),
  wasUsed: power.wasUsed || areas.length > 0,
})

export const switchedOn = (power: Power, map: OsdMap, { daemons, areas }: Target): Power =>
  power.drained.reduce<Power>((next, host) => switchedOff(next, map, host), {
    ...power,
    off: new Set([...power.off].filter((daemon) => !daemons.includes(daemon))),
    areas: areasOutside(power.areas, areas),
  })

/** Removes the monitors and MDSs of a host. */
export const withoutDaemons = (power: Power, map: OsdMap, host: Target): Power => {
  const target = { ...host, osds: [] }
  return { ...switchedOff(power, map, target), drained: [...power.drained, target] }
}

/** Whether an OSD is down only because its whole host is. It has failed earlier if it has missed the host's last start, or is out alone. */
const isDownWithHost = (map: OsdMap, osd: number): boolean =>
  (parentOf(map.crush, osd)?.items ?? [])
    .filter((other) => other >= 0 && osdExists(map, other))
    .every(
      (other) =>
        !osdIsUp(map, other) &&
        osdOf(map, other).info.upFrom <= osdOf(map, osd).info.downAt &&
        (osdIsIn(map, osd) || !osdIsIn(map, other)),
    )

/** Whether `up` starts an OSD. A reboot repairs no disk, so an OSD that had failed by itself starts only if it is named, without a `down`. */
export const canStart = (
  { first, hasRun, disabled }: Power,
  map: OsdMap,
  { named }: Target,
  osd: number,
): boolean =>
  !disabled.includes(osd) &&
  (isNew(first, map, osd) ||
    osdIsUp(first, osd) ||
    (hasRun.get(osd) ?? (named.includes(osd) || isDownWithHost(first, osd))))

/** The highest number of `places` that the failed areas may contain, although they are not known to. */
export const countAtRisk = (places: readonly Place[], { areas }: Power): number => {
  const mayBeIn = (place: Place, isOnHost: boolean): boolean =>
    areas.some(
      (area) =>
        area.isHost === isOnHost &&
        place.daemon.startsWith(area.type ?? '') &&
        place.buckets.every((known) => area.path.includes(known)),
    )
  const inRacks = places.filter((place) => place.unknown !== 'none' && mayBeIn(place, false))
  const onHosts = places.filter(
    (place) => place.unknown === 'all' && !inRacks.includes(place) && mayBeIn(place, true),
  )
  return [...new Set(onHosts.map(({ machines }) => machines[0]))]
    .map((machine) => onHosts.filter(({ machines }) => machines[0] === machine).length)
    .sort((a, b) => b - a)
    .slice(0, areas.filter((area) => area.isHost).length)
    .reduce((sum, count) => sum + count, inRacks.length)
}
