/** The monmap as `ceph mon dump`, `ceph mon stat` and `monmaptool --print` show it. Source: ceph src/mon/MonMap.cc. */
import { expectDefined } from '#base/assert.ts'
import type { JsonRecord } from '#base/json.ts'
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addrvecJson, legacyAddrText } from '#ceph/codec/type/entity-addr-json.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { printUtime, printUtimeColon, printUtimeZ } from '#ceph/codec/type/utime.ts'
import { SINCE } from '../release-rule.ts'
import type { CipherPolicy } from './cipher-policy.ts'
import { monFeatureNames } from './mon-feature.ts'
import type { MonInfo, MonMap } from './mon-map.ts'
import { monOfRank } from './rank.ts'

const monsInRankOrder = (map: MonMap): readonly MonInfo[] =>
  map.ranks.map((name, rank) => expectDefined(monOfRank(map, rank), `mon.${name} of rank ${rank}`))

const joinNames = (names: ReadonlySet<string>): string => [...names].sort(byBytes).join(',')

/** A monitor's CRUSH location as text, such as `{datacenter=a}`. */
export const printLocation = (loc: ReadonlyMap<string, string>): string =>
  `{${sortedEntries(loc, byBytes)
    .map(([type, bucket]) => `${type}=${bucket}`)
    .join(',')}}`

const hasTentacleFormat = ({ ciphers }: MonMap): boolean => ciphers !== undefined

/** The stray `: ` that older Ceph releases append to two JSON keys. It is omitted if the map has a cipher policy. */
const keySuffixOf = (map: MonMap): string => (hasTentacleFormat(map) ? '' : ': ')

/** Lines of `ceph mon dump`, each ending in a newline. */
export const printMonMap = (map: MonMap): string => {
  const { stretchModeEnabled } = map
  const lines = [
    `epoch ${map.epoch}`,
    `fsid ${map.fsid}`,
    `last_changed ${printUtime(map.lastChanged)}`,
    `created ${printUtime(map.created)}`,
    `min_mon_release ${map.minMonRelease} (${releaseName(map.minMonRelease)})`,
    `election_strategy: ${map.strategy}`,
    ...(stretchModeEnabled ? ['stretch_mode_enabled 1', `tiebreaker_mon ${map.tiebreakerMon}`] : []),
    ...(stretchModeEnabled || map.disallowedLeaders.size > 0
      ? [`disallowed_leaders ${joinNames(map.disallowedLeaders)}`]
      : []),
    ...monsInRankOrder(map).map((mon, rank) => {
      const location = mon.crushLoc.size > 0 ? `; crush_location ${printLocation(mon.crushLoc)}` : ''
      return `${rank}: ${printAddrvec(mon.publicAddrs)} mon.${mon.name}${location}`
    }),
    ...(map.ciphers === undefined ? [] : cipherLines(map.ciphers)),
  ]
  return lines.map((line) => `${line}\n`).join('')
}

const CIPHER_NAMES: ReadonlyMap<number, string> = new Map([
  [0, 'none'],
  [1, 'aes'],
  [2, 'aes256k'],
])
const cipherName = (type: number): string => CIPHER_NAMES.get(type) ?? '???'

const cipherLines = ({ authEpoch, service, allowed, preferred }: CipherPolicy): readonly string[] => [
  `auth_epoch ${authEpoch}`,
  `auth_service_cipher ${cipherName(service)}`,
  `auth_allowed_ciphers ${[...allowed].sort(byNumber).map(cipherName).join(', ') || 'none'}`,
  `auth_preferred_cipher ${cipherName(preferred)}`,
]

const ciphersJson = ({ authEpoch, service, allowed, preferred }: CipherPolicy): JsonRecord => {
  const cipherJson = (type: number): JsonRecord => ({ name: cipherName(type), value: type })
  return {
    auth_epoch: authEpoch,
    auth_service_cipher: cipherJson(service),
    auth_allowed_ciphers: [...allowed].sort(byNumber).map(cipherJson),
    auth_preferred_cipher: cipherJson(preferred),
  }
}

/** Formats the summary line of `ceph mon stat`, such as `e1: 3 mons at {a=…,b=…,c=…}`. */
export const printMonMapSummary = (map: MonMap): string => {
  const mons = sortedEntries(map.mons, byBytes).map(
    ([name, mon]) => `${name}=${printAddrvec(mon.publicAddrs)}`,
  )
  const disallowedText =
    map.minMonRelease >= SINCE.disallowedLeadersInSummary
      ? ` disallowed_leaders: {${joinNames(map.disallowedLeaders)}}`
      : ''
  const removedRanks = [...map.removedRanks].join(',')
  return `e${map.epoch}: ${map.mons.size} mons at {${mons.join(',')}} removed_ranks: {${removedRanks}}${disallowedText}`
}

/** JSON of `ceph mon dump`, without the quorum that the command adds. */
export const monMapJson = (map: MonMap): JsonRecord => ({
  epoch: map.epoch,
  ...(map.ciphers === undefined ? {} : ciphersJson(map.ciphers)),
  fsid: map.fsid,
  modified: printUtimeZ(map.lastChanged),
  created: printUtimeZ(map.created),
  min_mon_release: map.minMonRelease,
  min_mon_release_name: releaseName(map.minMonRelease),
  election_strategy: map.strategy,
  [`disallowed_leaders${keySuffixOf(map)}`]: joinNames(map.disallowedLeaders),
  stretch_mode: map.stretchModeEnabled,
  tiebreaker_mon: map.tiebreakerMon,
  [`removed_ranks${keySuffixOf(map)}`]: [...map.removedRanks].sort(byNumber).join(','),
  features: {
    persistent: monFeatureNames(map.persistentFeatures),
    optional: monFeatureNames(map.optionalFeatures),
  },
  mons: monsInRankOrder(map).map((mon, rank) => monJson(mon, rank, hasTentacleFormat(map))),
})

const monJson = (mon: MonInfo, rank: number, isTentacleFormat: boolean): JsonRecord => ({
  rank,
  name: mon.name,
  public_addrs: addrvecJson(mon.publicAddrs),
  addr: legacyAddrText(mon.publicAddrs),
  public_addr: legacyAddrText(mon.publicAddrs),
  priority: mon.priority,
  weight: mon.weight,
  ...(mon.timeAdded === undefined ? {} : { time_added: printUtimeColon(mon.timeAdded) }),
  crush_location: isTentacleFormat
    ? sortedEntries(mon.crushLoc, byBytes).map(([key, val]) => ({ key, val }))
    : printLocation(mon.crushLoc),
})

/** JSON of the monmap in `ceph status`. */
export const monMapSummaryJson = (map: MonMap): JsonRecord => ({
  epoch: map.epoch,
  min_mon_release_name: releaseName(map.minMonRelease),
  num_mons: map.ranks.length,
})
