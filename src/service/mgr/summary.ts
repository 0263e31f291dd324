/** Summarizes the managers for `ceph status` and for the log of a new leader. Source: ceph src/mon/MgrMap.h MgrMap::print_summary. */
import type { JsonRecord } from '#base/json.ts'
import { byBigint, byBytes, sortedEntries } from '#base/ordered.ts'
import { printTimespan } from '#base/timespan.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { msOfUtime, printUtime } from '#ceph/codec/type/utime.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'

export const mgrSummaryJson = (map: MgrMap, release: number): JsonRecord => ({
  available: map.available,
  ...(release >= SINCE.managerNamesInStatus && {
    active_name: map.activeName,
    active_since: printUtime(map.activeChange),
  }),
  num_standbys: map.standbys.size,
  ...(release >= SINCE.managerNamesInStatus && {
    standbys: sortedEntries(map.standbys, byBigint).map(([, { name }]) => name),
  }),
  modules: [...map.modules].sort(byBytes),
  services: new Map(sortedEntries(map.services, byBytes)),
})

// eslint-disable-next-line no-restricted-syntax -- The mgrmap's timestamps are wall-clock times.
const printSince = (ms: number, now: number): string => `since ${printTimespan(Math.max(0, now - ms))}`

/** Summarizes the managers in one line. `now` is in milliseconds since 1970. */
export const printMgrSummary = (map: MgrMap, now: number): string => {
  const sinceText = map.activeChange.sec === 0 ? undefined : printSince(msOfUtime(map.activeChange), now)
  const active =
    map.activeGid === 0n
      ? `no daemons active${sinceText === undefined ? '' : ` (${sinceText})`}`
      : `${map.activeName}(active${map.available ? '' : ', starting'}${sinceText === undefined ? '' : `, ${sinceText}`})`
  const standbys = [...map.standbys.values()].map((s) => s.name)
  return active + (standbys.length === 0 ? '' : `, standbys: ${standbys.join(', ')}`)
}

/** The metadata that managers reported, sorted by name. Source: ceph src/mon/MgrMonitor.cc MgrMonitor::count_metadata. */
export const daemonMetadata = ({ services }: Context): ReadonlyMap<string, StringMap> => {
  const { map, metadata } = services.mgr
  const standbys = [...map.standbys.values()].map(({ name }) => name)
  const names = map.activeName === '' ? standbys : [map.activeName, ...standbys]
  return new Map(names.sort(byBytes).map((name) => [name, metadata.get(name) ?? new Map<string, string>()]))
}
