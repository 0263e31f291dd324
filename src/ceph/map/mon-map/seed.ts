/**
 * The monmap of a cluster that does not exist yet. It may have monitors whose names or addresses are still unknown.
 *
 * Source: ceph src/mon/MonMap.cc MonMap::set_initial_members; src/mon/Monitor.cc Monitor::preinit, handle_probe_reply.
 */
import { entityAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addMon, monInfo, removeMon, renameMon } from './edit.ts'
import type { MonMap } from './mon-map.ts'
import { monOfAddrs, ranksByAddr } from './rank.ts'

/** The name prefix of a monitor of which only the address is known; a letter follows it. */
export const UNNAMED_PREFIX = 'noname-'

/** Gives `name` to the unnamed monitor at `addrs`, if there is one. */
export const nameMon = (map: MonMap, name: string, addrs: EntityAddrvec): MonMap => {
  const mon = monOfAddrs(map, addrs)
  return mon?.name.startsWith(UNNAMED_PREFIX) === true && !map.mons.has(name)
    ? renameMon(map, mon.name, name)
    : map
}

/**
 * `map` with exactly the monitors `members`. Missing members are added: mon.`ownName` at `addrs`, the others at a placeholder address. Also
 * returns the addresses of the removed monitors, because any of them may turn out to belong to a member.
 */
export const withInitialMembers = (
  map: MonMap,
  members: readonly string[],
  ownName: string,
  addrs: EntityAddrvec,
): { readonly map: MonMap; readonly removed: readonly EntityAddrvec[] } => {
  const nonMembers = [...map.mons.values()].filter(({ name }) => !members.includes(name))
  const prunedMap = nonMembers.reduce((rest, { name }) => removeMon(rest, name), map)
  const completedMap = members.reduce(
    (current, name, i) =>
      current.mons.has(name)
        ? current
        : addMon(current, monInfo(name, name === ownName ? addrs : [placeholderAddr(i + 1)])),
    prunedMap,
  )
  return {
    map: { ...completedMap, ranks: ranksByAddr(completedMap.mons), removedRanks: map.removedRanks },
    removed: nonMembers.map(({ publicAddrs }) => publicAddrs),
  }
}

// The nonce distinguishes several unknown addresses.
const placeholderAddr = (nonce: number): EntityAddrvec[number] => entityAddr('legacy', '0.0.0.0', 0, nonce)
