/**
 * Which daemons share a machine. A CRUSH bucket is only a name: a machine may have several, and runs monitors and MDSs too. Daemons with
 * the same host name in their metadata, or with the same address, are on one machine.
 *
 * Source: ceph src/common/util.cc collect_sys_info, which reports the node of a container as `hostname`.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type EntityAddrvec, ipOf, isBlankIp } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { itemIdOfName, parentOf, typeOfItem } from '#ceph/map/crush/location.ts'
import { osdIds, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from './dumps.ts'
import { addrsOfJson } from './input/osdmap-json.ts'
import { truncatedList } from './name-list.ts'

/** The place of a daemon that shares no failure domain with the OSDs. */
export const NOWHERE = 'none'

export interface Machine {
  readonly name: string
  readonly osds: readonly number[]
}

/** Where a monitor or an MDS runs. */
export interface Place {
  /** Such as `mon.a`. */
  readonly daemon: string
  /** More than one if its host name and its address disagree. */
  readonly machines: readonly Machine[]
  /** The buckets that the user or its CRUSH location names. */
  readonly buckets: readonly string[]
  /** The buckets below those that may contain it too: none, those above hosts, or all. */
  readonly unknown: 'none' | 'racks' | 'all'
}

export interface Machines {
  /** By the name of a bucket with OSDs as its items. */
  readonly ofBucket: ReadonlyMap<string, ReadonlySet<Machine>>
  readonly named: (name: string) => Machine | undefined
  readonly places: readonly Place[]
  /** False if OSDs in different buckets and at different addresses may still share a machine. */
  readonly areKnown: boolean
  /** Sentences for the user. */
  readonly assumptions: readonly string[]
}

export const isHost = (crush: CrushMap, id: number): boolean =>
  crush.typeNames.get(typeOfItem(crush, id)) === 'host'

const ipsOf = (addrs: EntityAddrvec): readonly string[] => addrs.filter((addr) => !isBlankIp(addr)).map(ipOf)

const groupBy = <K, V>(pairs: readonly (readonly [K, V])[]): Map<K, Set<V>> => {
  const groups = new Map<K, Set<V>>()
  for (const [key, value] of pairs) groups.getOrInsert(key, new Set()).add(value)
  return groups
}

/** Creates the function that drops the domain of a host name, unless only their domains tell two of `hostnames` apart. */
const createNormalizer = (hostnames: Iterable<string>): ((name: string) => string) => {
  const short = (name: string): string =>
    (/^[\d.]+$/.test(name) ? name : name.replace(/\..*/, '')).toLowerCase()
  const qualified = groupBy(
    [...hostnames].filter((name) => name.includes('.')).map((name) => [short(name), name]),
  )
  return (name) => ((qualified.get(short(name))?.size ?? 0) > 1 ? name.toLowerCase() : short(name))
}

/** The machines with OSDs. An identifier is a host name, an address or the name of a host bucket. */
interface OsdMachines {
  readonly byIdentifier: Map<string, Machine>
  readonly ofBucket: Machines['ofBucket']
  /** The identifiers that all OSDs of several buckets have. These buckets are not machines, but stand for those in a test cluster. */
  readonly shared: ReadonlySet<string>
  readonly hasHostnames: boolean
  readonly normalize: (name: string) => string
}

interface OsdIdentifiers {
  readonly bucket: number
  readonly names: readonly string[]
  readonly ips: readonly string[]
}

const sharedIdentifiers = (crush: CrushMap, osds: readonly OsdIdentifiers[]): ReadonlySet<string> => {
  const [names = [], ips = []] = (['names', 'ips'] as const).map((kind) => {
    const known = osds.filter((osd) => osd.bucket < 0 && osd[kind].length > 0)
    return new Set(known.map(({ bucket }) => bucket)).size > 1
      ? (known[0]?.[kind] ?? []).filter((one) => known.every((osd) => osd[kind].includes(one)))
      : []
  })
  // Buckets such as node1-ssd and node1-hdd are parts of one real machine.
  const isPartOf = (name: string, { bucket }: OsdIdentifiers): boolean =>
    bucket === 0 ||
    `${crush.itemNames.get(bucket) ?? ''}-`.toLowerCase().replaceAll('_', '-').startsWith(`${name}-`)
  return new Set(names.some((name) => osds.every((osd) => isPartOf(name, osd))) ? [] : [...names, ...ips])
}

const findOsdMachines = ({ map, hostnames = new Map<string, string>() }: Snapshot): OsdMachines => {
  const normalize = createNormalizer(hostnames.values())
  const osds = osdIds(map).map((id) => {
    const [{ clientAddrs, clusterAddrs }, hostname] = [osdOf(map, id), hostnames.get(`osd.${id}`)]
    const names = hostname === undefined ? [] : [normalize(hostname)]
    return {
      id,
      bucket: parentOf(map.crush, id)?.id ?? 0,
      names,
      ips: ipsOf([clientAddrs, clusterAddrs].flatMap(unpackAddrs)),
    }
  })
  const shared = sharedIdentifiers(map.crush, osds)
  const parents = new Map<string, string>()
  const rootOf = (identifier: string): string => {
    let root = identifier
    for (let next = parents.get(root); next !== undefined; next = parents.get(root)) root = next
    return root
  }
  const osdHostnames = new Set(osds.flatMap(({ names }) => names).filter((name) => !shared.has(name)))
  const namedBuckets = new Set<number>()
  const identified = osds.map(({ id, bucket, names, ips }) => {
    // The address of a stopped container may have been given to one on another machine.
    const own = [...names, ...(osdIsUp(map, id) ? ips : [])].filter((one) => !shared.has(one))
    const host = normalize(map.crush.itemNames.get(bucket) ?? '')
    // The name of a bucket goes to its first OSD only, so that a misplaced OSD does not join two machines.
    const takesName = own.length === 0 || (!namedBuckets.has(bucket) && !osdHostnames.has(host))
    if (own.length > 0) namedBuckets.add(bucket)
    const hosts = bucket < 0 && isHost(map.crush, bucket) && takesName ? [host] : []
    const [first = `osd.${id}`, ...others] = osdHostnames.has(own[0] ?? '')
      ? [...own, ...hosts]
      : [...hosts, ...own]
    for (const other of others) if (rootOf(other) !== rootOf(first)) parents.set(rootOf(other), rootOf(first))
    return { id, bucket, first }
  })
  const byIdentifier = new Map<string, Machine>()
  for (const [name, ids] of groupBy(identified.map(({ id, first }) => [rootOf(first), id])))
    byIdentifier.set(name, { name, osds: [...ids] })
  for (const identifier of parents.keys()) {
    const machine = byIdentifier.get(rootOf(identifier))
    if (machine !== undefined) byIdentifier.set(identifier, machine)
  }
  const ofBucket = groupBy(
    identified.flatMap(({ bucket, first }) => {
      const machine = byIdentifier.get(first)
      return machine === undefined || bucket === 0
        ? []
        : [[map.crush.itemNames.get(bucket) ?? '', machine] as const]
    }),
  )
  return { byIdentifier, ofBucket, shared, normalize, hasHostnames: osdHostnames.size > 0 }
}

interface Daemon {
  readonly daemon: string
  /** The host name that the daemon's own name suggests. */
  readonly name: string
  readonly ips: readonly string[]
  readonly declared: readonly string[]
  /** What is unknown about its place if no machine with OSDs has its name or its address. */
  readonly unknown: Place['unknown']
}

/** A container has its own address on any host. Rook, which runs daemons in containers, names them with letters. */
const isLettered = (name: string): boolean => /^.{1,2}$|-[a-z]$/.test(name)
/** The host names that Docker and Rook give to containers. */
const CONTAINER_NAME = /^(?:[\da-f]{12}$|rook-ceph-)/

const daemonsOf = ({ map, monmap, fsDump }: Snapshot): readonly Daemon[] => [
  ...[...(monmap?.mons.values() ?? [])].map(({ name, publicAddrs, crushLoc }): Daemon => {
    const declared = [...crushLoc.values()].filter((bucket) => itemIdOfName(map.crush, bucket) !== undefined)
    const isApart = crushLoc.has('host') || (name === monmap?.tiebreakerMon && declared.length === 0)
    const unknown = isApart ? 'none' : monmap?.mons.size === 1 && !isLettered(name) ? 'racks' : 'all'
    return { daemon: `mon.${name}`, name, ips: ipsOf(publicAddrs), declared, unknown }
  }),
  ...[
    ...(fsDump?.filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info ?? {})) ?? []),
    ...(fsDump?.standbys ?? []),
  ].map(({ name, addr }): Daemon => ({
    daemon: `mds.${name}`,
    // cephadm names an MDS FILESYSTEM.HOST.SUFFIX.
    name: /^.+\.([^.]+)\.[a-z]{6}$/.exec(name)?.[1] ?? name,
    ips: ipsOf(addrsOfJson(undefined, addr)),
    declared: [],
    unknown: isLettered(name) ? 'all' : 'racks',
  })),
]

/** Adds the daemon's machine to `byIdentifier`, if it is new. */
const placeOf = (
  { hostnames }: Snapshot,
  { byIdentifier, shared, normalize, hasHostnames }: OsdMachines,
  { daemon, name, ips, declared, unknown }: Daemon,
  given: string | undefined,
): Place => {
  const hostname = hostnames?.get(daemon)
  const reported = [...(hostname === undefined ? [] : [normalize(hostname)]), ...ips]
  const own = reported.filter((identifier) => !shared.has(identifier))
  const find = (identifiers: readonly string[]) => [
    ...new Set(identifiers.flatMap((one) => byIdentifier.get(one) ?? [])),
  ]
  const hasOwnName =
    hostname !== undefined && own.includes(normalize(hostname)) && !CONTAINER_NAME.test(hostname)
  const identifiers = hasOwnName && (hasHostnames || find(own).length > 0) ? own : [normalize(name), ...own]
  const found = find(identifiers).filter(({ osds }) => given === undefined || osds.length === 0)
  const [machine = { name: identifiers[0] ?? name, osds: [] }, ...others] = found
  for (const one of [...identifiers, normalize(name)])
    if (!byIdentifier.has(one)) byIdentifier.set(one, machine)
  const isLocated =
    given !== undefined || found.some(({ osds }) => osds.length > 0) || own.length < reported.length
  return {
    daemon,
    machines: [machine, ...others],
    buckets: given === undefined ? declared : [given].filter((bucket) => bucket !== NOWHERE),
    unknown: isLocated ? 'none' : unknown === 'all' && hasOwnName && hasHostnames ? 'racks' : unknown,
  }
}

/** Whether all OSDs are on the loopback device. */
const isTestCluster = ({ shared }: OsdMachines): boolean =>
  [...shared].some((ip) => /^(?:127\.|::1$)/.test(ip))

const assumptionsOf = ({ ofBucket, shared }: OsdMachines, places: readonly Place[]) => {
  const joined = [
    ...groupBy([...ofBucket].flatMap(([bucket, all]) => [...all].map((one) => [one, bucket] as const))),
  ]
    .filter(([, buckets]) => buckets.size > 1)
    .map(([, buckets]) => [...buckets].join(' + '))
  const daemons = (unknown: Place['unknown']): string =>
    truncatedList(places.filter((place) => place.unknown === unknown).map(({ daemon }) => daemon))
  const sentences: readonly (readonly [applies: boolean, text: string])[] = [
    [joined.length > 0, `These buckets are on one machine, and stop together: ${truncatedList(joined)}.`],
    [
      shared.size > 0,
      `Assumed: this is a test cluster, and its hosts fail separately, although all are on ${[...shared].join(' and ')}.`,
    ],
    [daemons('racks') !== '', `Assumed to be on no OSD host, but in any rack: ${daemons('racks')}.`],
    [
      daemons('all') !== '',
      `Assumed to be on any host, but on different ones: ${daemons('all')}. \`ceph mon metadata\` and \`mds metadata\` tell.`,
    ],
    [true, 'Not predicted: what else runs on a stopped machine, such as managers, gateways and clients.'],
  ]
  return sentences.flatMap(([applies, text]) => (applies ? text : []))
}

/** `given` maps the name of a monitor, or `mds.NAME`, to a bucket. Errors: a message for an unknown name in `given`. */
export const locateDaemons = (
  snapshot: Snapshot,
  given: ReadonlyMap<string, string>,
): E.Either<string, Machines> => {
  const daemons = daemonsOf(snapshot)
  const names = daemons.map(({ daemon }) => daemon.replace(/^mon\./, ''))
  for (const [name, place] of given) {
    if (!names.includes(name))
      return E.left(`--mon ${name}=${place}: the known monitors and MDSs are: ${names.join(', ') || 'none'}`)
    if (place !== NOWHERE && (itemIdOfName(snapshot.map.crush, place) ?? 0) >= 0)
      return E.left(`--mon ${name}=${place}: expected a CRUSH bucket, or ${NOWHERE}`)
  }
  const found = findOsdMachines(snapshot)
  const places = daemons.map((daemon, i) => placeOf(snapshot, found, daemon, given.get(names[i] ?? '')))
  return E.right({
    ofBucket: found.ofBucket,
    named: (name) => found.byIdentifier.get(found.normalize(name)),
    places,
    areKnown:
      isTestCluster(found) || osdIds(snapshot.map).some((osd) => snapshot.hostnames?.has(`osd.${osd}`)),
    assumptions: assumptionsOf(found, places),
  })
}
