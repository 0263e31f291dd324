/** Ranks and addresses of a monmap. Source: ceph src/mon/MonMap.h, MonMap::calc_legacy_ranks of MonMap.cc. */
import { expectDefined } from '#base/assert.ts'
import { byBytes } from '#base/ordered.ts'
import {
  BLANK_ADDR,
  compareAddr,
  type EntityAddr,
  type EntityAddrvec,
  legacyAddr,
  sameAddr,
  sameAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import type { MonInfo, MonMap } from './mon-map.ts'

/** Rank of `name`, -1 when it is not in the map. */
export const rankOfName = (map: MonMap, name: string): number => map.ranks.indexOf(name)

/** The monitor of a rank, undefined when there is none. */
export const monOfRank = (map: MonMap, rank: number): MonInfo | undefined => {
  const name = map.ranks[rank]
  return name === undefined ? undefined : map.mons.get(name)
}

/** The monitor that has any of `addrs`. */
export const monOfAddrs = (map: MonMap, addrs: EntityAddrvec): MonInfo | undefined => {
  for (const addr of addrs) {
    const mon = monOfAddr(map, addr)
    if (mon !== undefined) return mon
  }
  return undefined
}

/** The monitor that has `addr`, type and nonce included. */
export const monOfAddr = (map: MonMap, addr: EntityAddr): MonInfo | undefined =>
  [...map.mons.values()].find((mon) => mon.publicAddrs.some((monAddr) => sameAddr(monAddr, addr)))

/** Rank of the monitor that has any of `addrs`; -1 if there is no such monitor. */
export const rankOfAddrs = (map: MonMap, addrs: EntityAddrvec): number => {
  const mon = monOfAddrs(map, addrs)
  return mon === undefined ? -1 : rankOfName(map, mon.name)
}

/** Addresses of the monitor at `rank`; throws if the map has no such rank. */
export const addrsOfRank = (map: MonMap, rank: number): EntityAddrvec =>
  expectDefined(monOfRank(map, rank), `rank ${rank} in the monmap`).publicAddrs

/** Whether an election runs alike under both maps: they have the same monitors, with the same ranks and addresses, and one strategy. */
export const haveSameVoters = (a: MonMap, b: MonMap): boolean =>
  a.strategy === b.strategy &&
  a.ranks.length === b.ranks.length &&
  a.ranks.every(
    (name, rank) => name === b.ranks[rank] && sameAddrvec(addrsOfRank(a, rank), addrsOfRank(b, rank)),
  )

const rankAddr = (mon: MonInfo): EntityAddr => legacyAddr(mon.publicAddrs) ?? mon.publicAddrs[0] ?? BLANK_ADDR

/** Names sorted by v1 (else first) address, then by name: the order of ranks in a map that is not committed yet. */
export const ranksByAddr = (mons: ReadonlyMap<string, MonInfo>): readonly string[] =>
  [...mons.values()]
    .sort((a, b) => compareAddr(rankAddr(a), rankAddr(b)) || byBytes(a.name, b.name))
    .map((mon) => mon.name)

/** The size of the smallest quorum of `size` monitors. */
export const minQuorum = (size: number): number => Math.floor(size / 2) + 1
