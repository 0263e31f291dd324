/** Builds a monmap from the JSON of `ceph mon dump`, which `ceph report` and `ceph quorum_status` contain too. */
import * as t from 'io-ts'
import { EMPTY_MON_MAP, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { Addrs, addrsOfJson } from './osdmap-json.ts'
import { list, record, U32, U8, Uuid } from './shape.ts'

/** Text such as `{datacenter=a,rack=b}`; a list in the newest releases. */
const Location = t.union([t.string, list(t.type({ key: t.string, val: t.string }))])

export const MonDump = record(
  {
    epoch: U32,
    fsid: Uuid,
    mons: list(record({ name: t.string }, { public_addrs: Addrs, addr: t.string, crush_location: Location })),
  },
  // Some releases print the colon as part of the name.
  {
    min_mon_release: U8,
    stretch_mode: t.boolean,
    tiebreaker_mon: t.string,
    disallowed_leaders: t.string,
    'disallowed_leaders: ': t.string,
  },
)

const locationOf = (location: t.TypeOf<typeof Location> = ''): ReadonlyMap<string, string> =>
  new Map(
    typeof location !== 'string'
      ? location.map(({ key, val }) => [key, val] as const)
      : location.split(/[{},]/).flatMap((pair) => {
          const [type = '', name] = pair.trim().split('=')
          return name === undefined ? [] : [[type, name] as const]
        }),
  )

export const monMapOfDump = (dump: t.TypeOf<typeof MonDump>): MonMap => ({
  ...EMPTY_MON_MAP,
  fsid: dump.fsid,
  epoch: dump.epoch,
  mons: new Map(
    dump.mons.map(({ name, public_addrs: addrs, addr, crush_location: location }) => [
      name,
      { name, publicAddrs: addrsOfJson(addrs, addr), priority: 0, weight: 0, crushLoc: locationOf(location) },
    ]),
  ),
  ranks: dump.mons.map(({ name }) => name),
  minMonRelease: dump.min_mon_release ?? 0,
  stretchModeEnabled: dump.stretch_mode ?? false,
  tiebreakerMon: dump.tiebreaker_mon ?? '',
  disallowedLeaders: new Set((dump.disallowed_leaders ?? dump['disallowed_leaders: '])?.match(/[\w.-]+/g)),
})
