/**
 * Collects a starting monitor's information about its cluster, beyond the monmap in its store: the members listed in
 * `mon_initial_members`, and further addresses to probe for other monitors.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::preinit.
 */
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { splitOptionList } from '#base/text.ts'
import { msgr2Addr, printAddrvec, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { ConfFile } from '#ceph/config/conf-file.ts'
import type { Options } from '#ceph/config/options.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { nameMon, withInitialMembers } from '#ceph/map/mon-map/seed.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { now } from '#io/os/clock.ts'
import { buildMonMap } from '../conf/initial-monmap.ts'
import { systemLookup, type Lookup } from '../conf/resolve-hosts.ts'
import { findNeighbours } from './neighbour.ts'

interface KnownCluster {
  readonly monmap: MonMap
  /** Additional addresses to probe for monitors of this cluster. */
  readonly hosts: readonly EntityAddrvec[]
}

/**
 * Returns the monmap to start with and the addresses to probe. Errors: a message if this monitor is new, alone in its monmap, and not
 * allowed to create a cluster.
 */
export const discoverCluster = (
  storedMonmap: MonMap,
  addrs: EntityAddrvec,
  store: StoreView,
  options: Options,
  conf: ConfFile,
): TE.TaskEither<string, KnownCluster> => {
  const name = options.identity.id
  const isFirstStart = storedMonmap.epoch === 0 && store.u64('monitor', 'joined') === 0n
  const members = splitOptionList(options.string('mon_initial_members'))
  const namedMonmap = isFirstStart ? nameMon(storedMonmap, name, addrs) : storedMonmap
  const { map: monmap, removed } =
    isFirstStart && members.length > 0
      ? withInitialMembers(namedMonmap, members, name, addrs)
      : { map: namedMonmap, removed: [] }
  return pipe(
    TE.fromTask(resolveMonHosts(options, conf)),
    TE.map((hosts) => ({
      monmap,
      hosts: [...removed, ...hosts].filter((host) => msgr2Addr(host) !== undefined),
    })),
    TE.tap(() =>
      isFirstStart && monmap.mons.size === 1
        ? checkMayCreateCluster(monmap, addrs, options)
        : TE.right(undefined),
    ),
  )
}

const LOOKUP_TIMEOUT_MS = 1000

// Resolves a host name. A failure or timeout yields no addresses, which is harmless: the monmap contains the essential addresses.
const lookupWithTimeout: Lookup = (name) =>
  Promise.race([systemLookup(name).catch(() => []), sleep(LOOKUP_TIMEOUT_MS, [], { ref: false })])

const resolveMonHosts = (options: Options, conf: ConfFile) => async (): Promise<readonly EntityAddrvec[]> => {
  const built = await buildMonMap(options, conf, utimeOfMs(now()), lookupWithTimeout)()
  return built._tag === 'Right' ? [...built.right.mons.values()].map(({ publicAddrs }) => publicAddrs) : []
}

/**
 * Checks whether a monitor that is alone in its monmap may create the cluster.
 *
 * Differs (refuses): A monitor that is alone in its first monmap does not start if another monitor's data directory next to its own
 *          belongs to the same cluster. Ceph's monitor creates a second cluster with the same fsid.
 */
const checkMayCreateCluster = (
  monmap: MonMap,
  addrs: EntityAddrvec,
  options: Options,
): TE.TaskEither<string, undefined> => {
  const name = options.identity.id
  const owner = monOfAddrs(monmap, addrs)
  if (owner !== undefined && owner.name !== name)
    return TE.left(
      `mon.${owner.name} is the only monitor in the monmap, and ${printAddrvec(addrs)} is its address\n` +
        `give mon.${name} an address of its own with public_addr`,
    )
  if (owner === undefined) return TE.right(undefined)
  return async () => {
    const neighbours = await findNeighbours(options, monmap.fsid)()
    // A directory whose monmap also contains only this monitor is an earlier data directory of this same monitor.
    const hasOnlyThisMonitor = ({ mons }: MonMap): boolean => mons.size === 1 && mons.has(name)
    const existing = neighbours.find((other) => other.monmap.epoch > 0 && !hasOnlyThisMonitor(other.monmap))
    return existing === undefined
      ? { _tag: 'Right', right: undefined }
      : {
          _tag: 'Left',
          left:
            `cluster ${monmap.fsid} exists already: ${existing.directory} belongs to it, and mon.${name} would create another one\n` +
            `recreate mon.${name} with the cluster's monmap ('ceph mon getmap -o FILE', then --mkfs --monmap FILE) and an ` +
            `address of its own (--public-addr); if that cluster is gone for good, move ${existing.directory} elsewhere`,
        }
  }
}
