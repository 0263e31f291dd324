/**
 * Brings an old fsmap in line with the pools of the newest osdmap, and with the ranks that running MDSs hold.
 * Source: ceph doc/cephfs/recover-fs-after-mon-store-loss.rst.
 */
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { shellQuote } from '#base/shell-quote.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { withoutFilesystem } from '#ceph/map/fs-map/fs-map-change.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import type { QueryDaemon } from './daemon-link.ts'

/** The output of an MDS's `status` command; `whoami` is the rank, or -1. Source: ceph src/mds/MDSDaemon.cc MDSDaemon::dump_status. */
const MdsStatus = t.intersection([t.type({ whoami: t.number }), t.partial({ fs_name: t.string })])

type RunningMds = t.TypeOf<typeof MdsStatus> & { readonly gid: bigint }

/** Queries every MDS in the fsmap for its status. Daemons that do not reply are omitted. */
export const queryMdsDaemons = async (
  map: FsMap,
  fsid: string,
  ask: QueryDaemon,
): Promise<readonly RunningMds[]> => {
  const daemons = [
    ...map.standbyDaemons,
    ...[...map.filesystems.values()].flatMap(({ mdsMap }) => [...mdsMap.mdsInfo]),
  ]
  const cmd = [JSON.stringify({ prefix: 'status', format: 'json' })]
  const message = encodeMessage({ _tag: 'MCommand', fsid, cmd, data: Buffer.alloc(0) }, { tid: 1n })
  const replies = daemons.map(async ([gid, { addrs }]) => {
    const data = await ask({ type: ENTITY_TYPE.mds, addrs }, message, (m) =>
      m._tag === 'MCommandReply' ? m.data : undefined,
    )
    const status = decodeJson(MdsStatus, data)
    return status === undefined ? [] : [{ ...status, gid }]
  })
  return (await Promise.all(replies)).flat()
}

/** Source: ceph src/include/cephfs/types.h MAX_MDS. */
export const RANKS_MAX = 256

/** Parses the values of --ranks into a map from file system name to rank count. */
const parseRanks = (map: FsMap, rankArguments: readonly string[]): ReadonlyMap<string, number> =>
  new Map(
    rankArguments.map((text) => {
      const [, name = '', digits] = /^([^=]+)=(\d+)$/.exec(text) ?? []
      const mdsMaps = [...map.filesystems.values()].map(({ mdsMap }) => mdsMap)
      const storedRankCount = mdsMaps.find(({ fsName }) => fsName === name)?.in.size
      if (storedRankCount !== undefined && Number(digits) >= storedRankCount && Number(digits) <= RANKS_MAX)
        return [name, Number(digits)]
      const storedCounts =
        mdsMaps.map((mdsMap) => `${mdsMap.fsName}=${mdsMap.in.size}`).join(' ') || 'no file system'
      throw new Error(
        `--ranks ${text}: expected NAME=COUNT, with COUNT from the store's rank count (${storedCounts}) to ${RANKS_MAX}`,
      )
    }),
  )

/**
 * Removes an MDS from the fsmap, which causes the daemon to respawn as a standby.
 * Source: ceph src/mds/MDSDaemon.cc MDSDaemon::handle_mds_map.
 */
const withoutDaemon = (map: FsMap, gid: bigint): FsMap => ({
  ...map,
  mdsRoles: withoutEntry(map.mdsRoles, gid),
  standbyDaemons: withoutEntry(map.standbyDaemons, gid),
  standbyEpochs: withoutEntry(map.standbyEpochs, gid),
})

/**
 * Gives the file system `count` ranks and marks the undamaged ones as failed, so that each replays its journal. If a rank were created
 * anew instead, its MDS would overwrite the existing journal with an empty one.
 */
export const withRanks = (map: FsMap, fs: Filesystem, count: number): FsMap => {
  const { mdsInfo, stopped, damaged } = fs.mdsMap
  const ranks = Array.from({ length: count }, (_, rank) => rank)
  const mdsMap = {
    ...fs.mdsMap,
    maxMds: count,
    in: new Set(ranks),
    failed: new Set(ranks.filter((rank) => !damaged.has(rank))),
    stopped: new Set([...stopped].filter((rank) => rank >= count)),
    up: new Map(),
    mdsInfo: new Map(),
  }
  return {
    ...[...mdsInfo.keys()].reduce(withoutDaemon, map),
    filesystems: withEntry(map.filesystems, fs.fscid, { ...fs, mdsMap }),
  }
}

/** Returns the pools that have a `cephfs` application tag for `use`, but that no file system in the fsmap uses. */
export const orphanedPools = (map: FsMap, osdmap: OsdMap, use: 'metadata' | 'data') => {
  const usedPools = new Set(
    [...map.filesystems.values()].flatMap(({ mdsMap }) => [mdsMap.metadataPool, ...mdsMap.dataPools]),
  )
  return [...osdmap.pools].flatMap(([id, { applicationMetadata }]) => {
    const fs = applicationMetadata.get('cephfs')?.get(use)
    return fs === undefined || usedPools.has(id) ? [] : [{ fs, pool: osdmap.poolNames.get(id) ?? '' }]
  })
}

const orphanedPoolWarnings = (map: FsMap, osdmap: OsdMap): readonly string[] => {
  const [metadata, data] = [orphanedPools(map, osdmap, 'metadata'), orphanedPools(map, osdmap, 'data')]
  const notes = metadata.map(({ fs, pool }) => {
    const dataPoolNames = data.filter((one) => one.fs === fs).map((one) => one.pool)
    const name = shellQuote(fs)
    const firstDataPool = dataPoolNames.length === 1 ? shellQuote(dataPoolNames.join()) : 'FIRST_DATA_POOL'
    const addPoolsHint =
      dataPoolNames.length > 1
        ? `; ceph fs add_data_pool ${name} POOL, for each other data pool among ${dataPoolNames.map(shellQuote).join(', ')}`
        : ''
    return (
      `${fs} has pools, but is not in the fsmap. Unless you removed this file system, and if it had one active MDS, run: ` +
      `ceph fs new ${name} ${shellQuote(pool)} ${firstDataPool} --force --recover${addPoolsHint}; ceph fs set ${name} joinable true. Without --recover, the file system is emptied`
    )
  })
  const addedDataPools = data.filter(({ fs }) => !metadata.some((one) => one.fs === fs))
  return [
    ...notes,
    ...addedDataPools.map(
      ({ fs, pool }) =>
        `pool ${pool} is tagged for ${fs}, but is not in the fsmap. Unless you removed the pool from the file system, run: ceph fs add_data_pool ${shellQuote(fs)} ${shellQuote(pool)}`,
    ),
  ]
}

/**
 * Returns the repaired fsmap, and notes for the operator. `others` are the fsmaps of the cluster's other stores; they are consulted
 * because an earlier restore may have found more ranks.
 */
export const reconcileFsMap = (
  oldMap: FsMap,
  osdmap: OsdMap,
  runningDaemons: readonly RunningMds[],
  givenRanks: readonly string[],
  others: readonly FsMap[] = [],
): { readonly map: FsMap; readonly notes: readonly string[] } => {
  const givenRankCounts = parseRanks(oldMap, givenRanks)
  const orphanedFsCount = orphanedPools(oldMap, osdmap, 'metadata').length
  const daemonsWithRank = runningDaemons.filter(({ whoami }) => whoami >= 0)
  const notes: string[] = []
  // Remove the daemons that are standbys in the old fsmap but hold a rank now: an MDS must respawn to become a standby again.
  let map = daemonsWithRank
    .map(({ gid }) => gid)
    .filter((gid) => oldMap.standbyDaemons.has(gid))
    .reduce(withoutDaemon, oldMap)
  for (const { fscid, mdsMap, mirrorInfo } of oldMap.filesystems.values()) {
    const { fsName, metadataPool, mdsInfo } = mdsMap
    const dataPools = mdsMap.dataPools.filter((pool) => osdmap.pools.has(pool))
    if (!osdmap.pools.has(metadataPool) || dataPools[0] !== mdsMap.dataPools[0]) {
      map = withoutFilesystem([...mdsInfo.keys()].reduce(withoutDaemon, map), fscid)
      notes.push(`${fsName} is dropped: its pools were removed`)
      continue
    }
    const fs = { fscid, mirrorInfo, mdsMap: { ...mdsMap, dataPools } }
    const isOnlyFilesystem = oldMap.filesystems.size + orphanedFsCount === 1
    const runningRankCounts = daemonsWithRank
      .filter(({ fs_name: name }) => isOnlyFilesystem || name === fsName)
      .map(({ whoami }) => whoami + 1)
    const laterRankCounts = others
      .flatMap(({ epoch, filesystems }) => (epoch > oldMap.epoch ? [...filesystems.values()] : []))
      .flatMap((one) => (one.mdsMap.metadataPool === metadataPool ? [one.mdsMap.in.size] : []))
    const count = Math.max(
      givenRankCounts.get(fsName) ?? Math.max(mdsMap.in.size, ...laterRankCounts),
      ...runningRankCounts,
    )
    const hasMoreRanks = count > mdsMap.in.size
    map = hasMoreRanks
      ? withRanks(map, fs, count)
      : { ...map, filesystems: withEntry(map.filesystems, fscid, fs) }
    notes.push(
      `${fsName} has ${count} ${count === 1 ? 'rank' : 'ranks'}${hasMoreRanks ? ` instead of ${mdsMap.in.size}, and its MDSs restart` : ''}. ` +
        `If the file system had more ranks when the monitors were lost, add --ranks ${shellQuote(`${fsName}=COUNT`)}; otherwise the files of the missing ranks are lost`,
    )
  }
  const nextFilesystemId = map.nextFilesystemId + BigInt(orphanedFsCount)
  return { map: { ...map, nextFilesystemId }, notes: [...notes, ...orphanedPoolWarnings(map, osdmap)] }
}
