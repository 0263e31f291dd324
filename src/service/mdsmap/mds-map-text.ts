/**
 * Formats a file system's MDSMap and its daemons as JSON and as text.
 *
 * Differs (output): `fs get` and `fs dump` sort the members of `qdb_cluster`; Ceph lists them in the order of a hash table.
 * Source: ceph src/mds/MDSMap.cc dump, print.
 */
import type { JsonRecord } from '#base/json.ts'
import { byBigint, byNumber, sortedEntries } from '#base/ordered.ts'
import { legacyAddr, printAddrNoType, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addrvecJson } from '#ceph/codec/type/entity-addr-json.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import { clientFeaturesJson, printClientFeatures } from '#ceph/map/fs-map/client-feature.ts'
import { FSCID_NONE, type MdsInfo, mdsStateName } from '#ceph/map/fs-map/mds-info.ts'
import {
  type MdsMap,
  type MdsMapExtras,
  DEFAULT_MDS_EXTRAS,
  type QuiesceDb,
} from '#ceph/map/fs-map/mds-map.ts'
import { isFrozen, isLaggy } from '#ceph/map/fs-map/mds-map-query.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { compatJson, printCompat, printCompatMasks } from './compat-text.ts'
import { flagsState, printFlags } from './flag-text.ts'

const sortRanks = (ranks: ReadonlySet<number>): readonly number[] => [...ranks].sort(byNumber)

export const mdsInfoJson = (info: MdsInfo): JsonRecord => {
  const legacy = legacyAddr(info.addrs) ?? info.addrs[0]
  return {
    gid: info.gid,
    name: info.name,
    rank: info.rank,
    incarnation: info.inc,
    state: mdsStateName(info.state),
    state_seq: info.stateSeq,
    addr: legacy === undefined ? '-' : printAddrNoType(legacy),
    addrs: addrvecJson(info.addrs),
    join_fscid: info.joinFscid,
    ...(isLaggy(info) ? { laggy_since: printUtime(info.laggySince) } : {}),
    export_targets: sortRanks(info.exportTargets),
    features: info.mdsFeatures,
    flags: info.flags,
    compat: compatJson(info.compat),
  }
}

const extrasOf = ({ extras }: MdsMap): MdsMapExtras => extras ?? DEFAULT_MDS_EXTRAS
const NO_QUIESCE_DB: QuiesceDb = { leader: 0n, members: new Set() }

/** Formats an MDSMap as JSON, with the fields that Ceph `release` prints. */
export const mdsMapJson = (map: MdsMap, release: number): JsonRecord => {
  const { balRankMask, maxXattrSize, quiesceDb = NO_QUIESCE_DB } = extrasOf(map)
  const [isReefOrLater, isSquidOrLater] = [release >= SINCE.mdsMapExtras, release >= SINCE.btimeAndQuiesce]
  return {
    epoch: map.epoch,
    flags: map.flags,
    ...(release >= SINCE.namedFsFlags ? { flags_state: flagsState(map.flags, release) } : {}),
    ever_allowed_features: map.everAllowedFeatures,
    explicitly_allowed_features: map.explicitlyAllowedFeatures,
    created: printUtime(map.created),
    modified: printUtime(map.modified),
    tableserver: map.tableserver,
    root: map.root,
    session_timeout: map.sessionTimeoutSec,
    session_autoclose: map.sessionAutocloseSec,
    required_client_features: clientFeaturesJson(map.requiredClientFeatures),
    max_file_size: map.maxFileSize,
    ...(isReefOrLater ? { max_xattr_size: maxXattrSize } : {}),
    last_failure: map.lastFailure,
    last_failure_osd_epoch: map.lastFailureOsdEpoch,
    compat: compatJson(map.compat),
    max_mds: map.maxMds,
    in: sortRanks(map.in),
    up: Object.fromEntries(sortedEntries(map.up, byNumber).map(([rank, gid]) => [`mds_${rank}`, gid])),
    failed: sortRanks(map.failed),
    damaged: sortRanks(map.damaged),
    stopped: sortRanks(map.stopped),
    info: Object.fromEntries(
      sortedEntries(map.mdsInfo, byBigint).map(([gid, info]) => [`gid_${gid}`, mdsInfoJson(info)]),
    ),
    data_pools: map.dataPools,
    metadata_pool: map.metadataPool,
    enabled: map.enabled,
    fs_name: map.fsName,
    balancer: map.balancer,
    ...(isReefOrLater ? { bal_rank_mask: balRankMask } : {}),
    standby_count_wanted: Math.max(0, map.standbyCountWanted),
    ...(isSquidOrLater
      ? { qdb_leader: quiesceDb.leader, qdb_cluster: [...quiesceDb.members].sort(byBigint) }
      : {}),
  }
}

/** Formats a daemon like `[mds.a{0:4107} state up:active seq 2 addr […] compat {…}]`. */
export const printMdsInfo = (info: MdsInfo): string =>
  [
    `[mds.${info.name}{${info.rank}:${info.gid}} state ${mdsStateName(info.state)} seq ${info.stateSeq}`,
    isLaggy(info) ? ` laggy since ${printUtime(info.laggySince)}` : '',
    info.exportTargets.size > 0 ? ` export targets ${sortRanks(info.exportTargets).join(',')}` : '',
    isFrozen(info) ? ' frozen' : '',
    info.joinFscid === FSCID_NONE ? '' : ` join_fscid=${info.joinFscid}`,
    ` addr ${printAddrvec(info.addrs)} compat ${printCompatMasks(info.compat)}]`,
  ].join('')

// Orders daemons by rank. A rank's holder precedes its standby-replay daemon, which has no incarnation because it never held a rank.
const byRank = (a: MdsInfo, b: MdsInfo): number =>
  a.rank - b.rank || ((a.inc - 1) >>> 0) - ((b.inc - 1) >>> 0) || byBigint(a.gid, b.gid)

/** Formats an MDSMap as text, with the fields that Ceph `release` prints. */
export const printMdsMap = (map: MdsMap, release: number): string => {
  const { balRankMask, maxXattrSize, quiesceDb = NO_QUIESCE_DB } = extrasOf(map)
  const [isReefOrLater, isSquidOrLater] = [release >= SINCE.mdsMapExtras, release >= SINCE.btimeAndQuiesce]
  const members = [...quiesceDb.members].sort(byBigint).join(',')
  const fields: readonly (readonly [string, string | number | bigint])[] = [
    ['fs_name', map.fsName],
    ['epoch', map.epoch],
    ['flags', map.flags.toString(16) + (release >= SINCE.namedFsFlags ? printFlags(map.flags, release) : '')],
    ['created', printUtime(map.created)],
    ['modified', printUtime(map.modified)],
    ['tableserver', map.tableserver],
    ['root', map.root],
    ['session_timeout', map.sessionTimeoutSec],
    ['session_autoclose', map.sessionAutocloseSec],
    ['max_file_size', map.maxFileSize],
    ...(isReefOrLater ? [['max_xattr_size', maxXattrSize] as const] : []),
    ['required_client_features', printClientFeatures(map.requiredClientFeatures)],
    ['last_failure', map.lastFailure],
    ['last_failure_osd_epoch', map.lastFailureOsdEpoch],
    ['compat', printCompat(map.compat)],
    ['max_mds', map.maxMds],
    ['in', sortRanks(map.in).join(',')],
    [
      'up',
      `{${sortedEntries(map.up, byNumber)
        .map(([rank, gid]) => `${rank}=${gid}`)
        .join(',')}}`,
    ],
    ['failed', sortRanks(map.failed).join(',')],
    ['damaged', sortRanks(map.damaged).join(',')],
    ['stopped', sortRanks(map.stopped).join(',')],
    ['data_pools', `[${map.dataPools.join(',')}]`],
    ['metadata_pool', map.metadataPool],
    ['inline_data', map.inlineDataEnabled ? 'enabled' : 'disabled'],
    ['balancer', map.balancer],
    ...(isReefOrLater ? [['bal_rank_mask', balRankMask] as const] : []),
    ['standby_count_wanted', Math.max(0, map.standbyCountWanted)],
    ...(isSquidOrLater ? [['qdb_cluster', `leader: ${quiesceDb.leader} members: ${members}`] as const] : []),
  ]
  return [
    ...fields.map(([name, value]) => `${name}\t${value}\n`),
    ...[...map.mdsInfo.values()].sort(byRank).map((info) => `${printMdsInfo(info)}\n`),
  ].join('')
}
