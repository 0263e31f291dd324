/**
 * The monmap that a monitor generates when it is given none: from `mon_host_override` or `mon_host`, else from the `[mon.*]` sections of the
 * configuration file.
 *
 * Differs (refuses): A monitor does not look up DNS SRV records when neither `mon_host` nor the configuration file specifies a
 * monitor. Clients and vaults do.
 * Source: ceph src/mon/MonMap.cc MonMap::build_initial, init_with_addrs, init_with_config_file,
 * _add_ambiguous_addr; src/ceph_mon.cc main (own name).
 */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import {
  ADDR_TYPE,
  entityAddr,
  ipOf,
  parseAddr,
  parseAddrvec,
  portOf,
  sameAddr,
  type EntityAddr,
  type EntityAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import type { Utime } from '#ceph/codec/type/utime.ts'
import { confValues, type ConfFile } from '#ceph/config/conf-file.ts'
import type { Options } from '#ceph/config/options.ts'
import { monInfo, renameMon, initialMonMap } from '#ceph/map/mon-map/edit.ts'
import { type MonInfo, type MonMap, MON_PORT } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddr, monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { UNNAMED_PREFIX } from '#ceph/map/mon-map/seed.ts'
import { resolveHosts, type Lookup } from './resolve-hosts.ts'

/**
 * Builds the initial monmap from the configuration, without assigning this monitor's name to an entry; `lookup` resolves host names.
 *
 * Errors: a message for the user.
 */
export const buildMonMap = (
  options: Options,
  conf: ConfFile,
  now: Utime,
  lookup?: Lookup,
): TE.TaskEither<string, MonMap> => {
  const hosts = options.string('mon_host_override') || options.string('mon_host')
  const mons =
    hosts === ''
      ? TE.right(monsOfSections(conf))
      : TE.flatMapEither((parts: readonly string[]) => monsOfHosts(parts, hosts))(resolveHosts(hosts, lookup))
  return TE.map((found: readonly MonInfo[]) => monMapOf(options, found, now))(mons)
}

/** Creates a monmap with these monitors, and with the fsid and election strategy from `options`. */
export const monMapOf = (options: Options, mons: readonly MonInfo[], now: Utime): MonMap => ({
  ...initialMonMap(options.string('fsid'), mons, now),
  strategy: options.int('mon_election_default_strategy'),
})

/**
 * Gives this monitor's name to the entry with its address: the address in the options, else one of `localIps` that is
 * not in `takenAddrs`.
 *
 * Differs (safe): A new monitor without an address takes one of this machine's addresses from `mon_host`, unless a data directory next to
 * its own shows that the address belongs to another monitor. Ceph always takes the first local address.
 */
export const withOwnName = (
  map: MonMap,
  options: Options,
  localIps: readonly string[],
  takenAddrs: EntityAddrvec = [],
): MonMap => {
  const name = options.identity.id
  if (map.mons.has(name)) return map
  const ownAddress = ownAddrs(options)
  const mon = ownAddress.length > 0 ? monOfAddrs(map, ownAddress) : findLocalMon(map, localIps, takenAddrs)
  return mon === undefined || (ownAddress.length === 0 && !mon.name.startsWith(UNNAMED_PREFIX))
    ? map
    : renameMon(map, mon.name, name)
}

/** This monitor's configured addresses: public_addrv, else public_addr; empty when neither is set. */
export const ownAddrs = (options: Options): EntityAddrvec => {
  const vector = parseAddrvec(options.string('public_addrv'), 'any')
  if (options.string('public_addrv') !== '' && vector !== undefined) return vector
  const addr = parseAddr(options.string('public_addr'), 'any')
  return addr === undefined ? [] : ownMonAddrs(addr)
}

/**
 * Expands an address from a monitor's own options to an address vector. An address without a port means both standard ports, even with a
 * type prefix, because the option parser normalizes `10.0.0.1` to `v2:10.0.0.1:0/0`. Source: ceph src/ceph_mon.cc make_mon_addrs.
 */
export const ownMonAddrs = (addr: EntityAddr): EntityAddrvec => {
  const port = portOf(addr)
  const isAmbiguous = port === 0 || port === MON_PORT.legacy
  return monAddrs(isAmbiguous ? entityAddr('any', ipOf(addr), port) : addr)
}

/** Expands an address from `mon_host`, which may lack its type or port. Source: ceph src/mon/MonMap.cc MonMap::_add_ambiguous_addr. */
export const monAddrs = (addr: EntityAddr): EntityAddrvec => {
  const ip = ipOf(addr)
  const port = portOf(addr)
  if (addr.type !== ADDR_TYPE.any) {
    const standard = addr.type === ADDR_TYPE.msgr2 ? MON_PORT.msgr2 : MON_PORT.legacy
    return [entityAddr(addr.type === ADDR_TYPE.msgr2 ? 'msgr2' : 'legacy', ip, port === 0 ? standard : port)]
  }
  if (port === 0) return [entityAddr('msgr2', ip, MON_PORT.msgr2), entityAddr('legacy', ip, MON_PORT.legacy)]
  return [entityAddr(port === MON_PORT.legacy ? 'legacy' : 'msgr2', ip, port)]
}

const findLocalMon = (
  map: MonMap,
  localIps: readonly string[],
  takenAddrs: EntityAddrvec,
): MonInfo | undefined => {
  const addrs = map.ranks.flatMap((name) => map.mons.get(name)?.publicAddrs ?? [])
  const ownAddress = addrs.find(
    (addr) => localIps.includes(ipOf(addr)) && !takenAddrs.some((other) => isSameIpAndPort(addr, other)),
  )
  return ownAddress === undefined ? undefined : monOfAddr(map, ownAddress)
}

const isSameIpAndPort = (a: EntityAddr, b: EntityAddr): boolean =>
  ipOf(a) === ipOf(b) && portOf(a) === portOf(b)

const monsOfHosts = (parts: readonly string[], text: string): E.Either<string, readonly MonInfo[]> => {
  const vectors = parts.map((part) => parseAddrvec(part, 'any'))
  const mons: MonInfo[] = []
  for (const [i, vector] of vectors.entries()) {
    const [first] = vector ?? []
    if (vector === undefined || first === undefined) return E.left(`unable to parse addrs in '${text}'`)
    const addrs = vector.length === 1 ? monAddrs(first) : vector
    // Duplicates are skipped. A monitor may be listed twice: by host name and by address, or with and without a port.
    if (addrs.some((addr) => mons.some((mon) => mon.publicAddrs.some((other) => sameAddr(addr, other)))))
      continue
    mons.push(monInfo(`${UNNAMED_PREFIX}${String.fromCharCode('a'.charCodeAt(0) + i)}`, addrs))
  }
  return E.right(mons)
}

// Returns the monitors of the `[mon.*]` sections. `mon addr` predates msgr2, so an address without a type is a v1 address.
const monsOfSections = (conf: ConfFile): readonly MonInfo[] =>
  [...conf.keys()].flatMap((section): readonly MonInfo[] => {
    if (!section.startsWith('mon.') || section.length === 'mon.'.length) return []
    const values = confValues(conf, [section, 'mon', 'global'])
    const addr = parseAddr(values.get('mon_addr') ?? '', 'legacy')
    if (addr === undefined) return []
    // Like Ceph, ignore what follows a number, and leave out a monitor whose value does not begin with one.
    const numberOf = (name: string): number => Number.parseInt(values.get(name) ?? '0', 10)
    const [priority, weight] = [numberOf('mon_priority'), numberOf('mon_weight')]
    if (Number.isNaN(priority + weight)) return []
    return [{ ...monInfo(section.slice('mon.'.length), monAddrs(addr)), priority, weight }]
  })
