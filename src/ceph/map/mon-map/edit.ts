/**
 * Changes to a monmap; each function returns a new map. Since Nautilus, a new monitor gets the last rank, and a removal
 * keeps the order of the other monitors. In older maps, and in a map without features, ranks are ordered by address.
 * Source: ceph src/mon/MonMap.h MonMap::add, remove, rename; src/tools/monmaptool.cc.
 */
import { invariant, expectDefined } from '#base/assert.ts'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { UTIME_ZERO, type Utime } from '#ceph/codec/type/utime.ts'
import { UPGRADED_CIPHERS } from './cipher-policy.ts'
import { MON_FEATURE } from './mon-feature.ts'
import { EMPTY_MON_MAP, isDisallowedLeader, type MonInfo, type MonMap } from './mon-map.ts'
import { monOfAddrs, rankOfName, ranksByAddr } from './rank.ts'

/** A monitor at `publicAddrs` with defaults for all other fields. */
export const monInfo = (name: string, publicAddrs: EntityAddrvec): MonInfo => ({
  name,
  publicAddrs,
  priority: 0,
  weight: 0,
  crushLoc: new Map(),
})

/** The features that every monitor in the map must support: the persistent and the optional features. */
export const requiredMonFeatures = (map: MonMap): bigint => map.persistentFeatures | map.optionalFeatures

const ranksAreExplicit = (map: MonMap): boolean => (requiredMonFeatures(map) & MON_FEATURE.nautilus) !== 0n

/** `map` with min_mon_release raised to `release`, and with `monFeatures` added to the persistent features; nothing is removed. */
export const withRaisedRelease = (map: MonMap, release: number, monFeatures: bigint): MonMap => {
  const raisedMap = {
    ...map,
    minMonRelease: Math.max(map.minMonRelease, release),
    persistentFeatures: map.persistentFeatures | monFeatures,
  }
  if ((monFeatures & MON_FEATURE.cephxAes256k) === 0n || map.ciphers !== undefined) return raisedMap
  const mons = new Map([...map.mons].map(([name, mon]) => [name, { timeAdded: UTIME_ZERO, ...mon }]))
  return { ...raisedMap, mons, ciphers: UPGRADED_CIPHERS }
}

/** Whether the map records when each monitor was added. Ceph does so since 19.2.4, whose maps have no cipher policy yet. */
const recordsTimeAdded = ({ ciphers, mons }: MonMap): boolean =>
  ciphers !== undefined || [...mons.values()].some(({ timeAdded }) => timeAdded !== undefined)

/**
 * Adds `mon`, which joins at `now`. Throws if its name or an address is already in the map. In stretch mode, a monitor with the
 * tiebreaker's name is disallowed as leader.
 */
export const addMon = (map: MonMap, mon: MonInfo, now = UTIME_ZERO): MonMap => {
  invariant(!map.mons.has(mon.name), `mon.${mon.name} is already in the monmap`)
  invariant(
    monOfAddrs(map, mon.publicAddrs) === undefined,
    `an address of mon.${mon.name} is already in the monmap`,
  )
  const newMon = recordsTimeAdded(map) ? { timeAdded: now, ...mon } : mon
  const mons = withEntry(map.mons, mon.name, newMon)
  const isTiebreaker = map.stretchModeEnabled && mon.name === map.tiebreakerMon
  return {
    ...map,
    mons,
    ranks: ranksAreExplicit(map) ? [...map.ranks, mon.name] : ranksByAddr(mons),
    disallowedLeaders: isTiebreaker ? new Set(map.disallowedLeaders).add(mon.name) : map.disallowedLeaders,
  }
}

/** Removes monitor `name` and adds its rank to the removed ranks; throws if the monitor is not in the map. */
export const removeMon = (map: MonMap, name: string): MonMap => {
  const rank = rankOfName(map, name)
  invariant(map.mons.has(name), `mon.${name} is not in the monmap`)
  const mons = withoutEntry(map.mons, name)
  return {
    ...map,
    mons,
    ranks: ranksAreExplicit(map) ? map.ranks.filter((other) => other !== name) : ranksByAddr(mons),
    removedRanks: rank < 0 ? map.removedRanks : new Set(map.removedRanks).add(rank),
    disallowedLeaders: new Set([...map.disallowedLeaders].filter((other) => other !== name)),
  }
}

/**
 * Removes all monitors except `names`, for recovery after the others are lost. If all remaining monitors are disallowed as leaders, all but
 * the tiebreaker are allowed again, because otherwise no quorum could form.
 */
export const withOnlyMons = (map: MonMap, names: readonly string[]): MonMap => {
  const reducedMap = {
    ...map.ranks.filter((name) => !names.includes(name)).reduce(removeMon, map),
    // No monitor is left that could still refer to a removed rank.
    removedRanks: new Set<number>(),
    stretchMarkedDownMons: new Set(names.filter((name) => map.stretchMarkedDownMons.has(name))),
  }
  return names.some((name) => !isDisallowedLeader(reducedMap, name))
    ? reducedMap
    : {
        ...reducedMap,
        stretchMarkedDownMons: new Set(),
        disallowedLeaders: new Set(names.filter((name) => name === map.tiebreakerMon)),
      }
}

/** Renames monitor `from` to `to`. In a map with explicit ranks, it keeps its rank. */
export const renameMon = (map: MonMap, from: string, to: string): MonMap => {
  const mon = expectDefined(map.mons.get(from), `mon.${from} in the monmap`)
  invariant(!map.mons.has(to), `mon.${to} is already in the monmap`)
  const mons = withEntry(withoutEntry(map.mons, from), to, { ...mon, name: to })
  const ranks = ranksAreExplicit(map)
    ? map.ranks.map((name) => (name === from ? to : name))
    : ranksByAddr(mons)
  return { ...map, mons, ranks }
}

/** Replaces the monitor of the same name with `mon`. */
export const replaceMon = (map: MonMap, mon: MonInfo): MonMap => {
  invariant(map.mons.has(mon.name), `mon.${mon.name} is not in the monmap`)
  return { ...map, mons: withEntry(map.mons, mon.name, mon) }
}

/** Moves monitor `name` to `rank`; the others keep their order. Returns `map` unchanged when the rank does not exist. */
export const withMonAtRank = (map: MonMap, name: string, rank: number): MonMap => {
  invariant(map.mons.has(name), `mon.${name} is not in the monmap`)
  if (rank < 0 || rank >= map.ranks.length) return map
  const others = map.ranks.filter((other) => other !== name)
  return { ...map, ranks: [...others.slice(0, rank), name, ...others.slice(rank)] }
}

/**
 * The map of a cluster that is about to be created, as `monmaptool --create --addv …` writes it.
 *
 * Result: epoch 0, no features, no release, ranks by address, created = last changed = `now`.
 */
export const initialMonMap = (fsid: string, mons: readonly MonInfo[], now: Utime): MonMap =>
  mons.reduce<MonMap>((map, mon) => addMon(map, mon), {
    ...EMPTY_MON_MAP,
    fsid,
    created: now,
    lastChanged: now,
  })

/** Changes the addresses of monitors. `moves` maps names to new addresses; unknown names are ignored. */
export const moveMons = (map: MonMap, moves: ReadonlyMap<string, EntityAddrvec>): MonMap => {
  let movedMap = map
  for (const [name, publicAddrs] of moves) {
    const mon = movedMap.mons.get(name)
    if (mon !== undefined) movedMap = replaceMon(movedMap, { ...mon, publicAddrs })
  }
  return movedMap
}
