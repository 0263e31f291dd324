/**
 * Summarizes file systems and daemons in one line, for `mds stat`, the log and `ceph status`.
 *
 * Source: ceph src/mds/FSMap.cc print_summary, print_daemon_summary, print_fs_summary.
 */
import { type Json, JsonFields } from '#base/json.ts'
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { printUtimeColon, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { MDS_STATE, type MdsInfo, mdsStateName } from '#ceph/map/fs-map/mds-info.ts'
import { countInState, isDegraded, isLaggy } from '#ceph/map/fs-map/mds-map-query.ts'
import { SINCE } from '#ceph/map/release-rule.ts'

/** With more file systems than this, the summary counts them instead of listing them. */
const FILESYSTEMS_NAMED_MAX = 3
/** Daemons that hold a rank are listed by name if there are fewer than this many. */
const DAEMONS_NAMED_BELOW = 5

interface AssignedDaemon {
  readonly fs: Filesystem
  readonly info: MdsInfo
}

const assignedDaemons = (map: FsMap): readonly AssignedDaemon[] =>
  [...map.filesystems.values()].flatMap((fs) => [...fs.mdsMap.mdsInfo.values()].map((info) => ({ fs, info })))

const sumOverFilesystems = (map: FsMap, count: (fs: Filesystem) => number): number =>
  [...map.filesystems.values()].reduce((total, fs) => total + count(fs), 0)

const countFailed = (map: FsMap): number => sumOverFilesystems(map, ({ mdsMap }) => mdsMap.failed.size)
const countDamaged = (map: FsMap): number => sumOverFilesystems(map, ({ mdsMap }) => mdsMap.damaged.size)

const printDaemonState = (info: MdsInfo): string =>
  `${mdsStateName(info.state)}${isLaggy(info) ? '(laggy or crashed)' : ''}`

/**
 * Returns the summary as JSON. As in Ceph, `id`, `up`, `in` and `max` are repeated for each file system; most JSON readers keep the last.
 */
export const fsMapSummaryJson = (map: FsMap, release: number): Json => {
  const failed = countFailed(map)
  const damaged = countDamaged(map)
  return new JsonFields([
    ['epoch', map.epoch],
    ...(release >= SINCE.btimeAndQuiesce
      ? [['btime', printUtimeColon(map.btime ?? UTIME_ZERO)] as const]
      : []),
    ...[...map.filesystems.values()].flatMap(countsOf),
    [
      'by_rank',
      [...assignedDaemons(map)]
        .sort((a, b) => Number(a.info.gid - b.info.gid))
        .map(({ fs, info }) => ({
          filesystem_id: fs.fscid,
          rank: info.rank,
          name: info.name,
          status: printDaemonState(info),
          gid: info.gid,
        })),
    ],
    ['up:standby', map.standbyDaemons.size],
    ...(failed > 0 ? [['failed', failed] as const] : []),
    ...(damaged > 0 ? [['damaged', damaged] as const] : []),
  ])
}

const countsOf = ({ fscid, mdsMap }: Filesystem): readonly (readonly [string, Json])[] => [
  ['id', fscid],
  ['up', mdsMap.up.size],
  ['in', mdsMap.in.size],
  ['max', mdsMap.maxMds],
]

const printFilesystems = (map: FsMap): string => {
  const all = [...map.filesystems.values()]
  const counts = ({ mdsMap }: Filesystem): string =>
    `${mdsMap.fsName}:${isDegraded(mdsMap) ? `${mdsMap.up.size}/` : ''}${mdsMap.in.size}`
  if (all.length <= FILESYSTEMS_NAMED_MAX) return all.map(counts).join(' ')
  const degraded = all.filter(({ mdsMap }) => isDegraded(mdsMap))
  const degradedText =
    degraded.length <= FILESYSTEMS_NAMED_MAX ? degraded.map(counts).join('') : `${degraded.length} fs`
  return `${all.length} fs${degraded.length === 0 ? '' : ` (degraded: ${degradedText})`}`
}

/** Formats the summary like `cephfs:1 {0=a=up:active} 1 up:standby`; empty if there are no file systems and no daemons. */
export const mdsSummary = (map: FsMap): string => {
  const fsDaemons = assignedDaemons(map)
  const holders = fsDaemons.filter(({ info }) => info.state !== MDS_STATE.STANDBY_REPLAY)
  const listsNames = holders.length > 0 && holders.length < DAEMONS_NAMED_BELOW
  const isMultiFs = map.filesystems.size > 1
  const roleOf = ({ fs, info }: AssignedDaemon): string =>
    isMultiFs ? `${fs.mdsMap.fsName}:${info.rank}` : `${info.rank}`
  const roles = holders
    .sort((a, b) => (isMultiFs ? byBytes(roleOf(a), roleOf(b)) : a.info.rank - b.info.rank))
    .map((holder) => `${roleOf(holder)}=${holder.info.name}=${printDaemonState(holder.info)}`)
  const unlistedDaemons = listsNames ? fsDaemons.filter((daemon) => !holders.includes(daemon)) : fsDaemons
  const byState = new Map<number, number>([[MDS_STATE.STANDBY, map.standbyDaemons.size]])
  for (const { info } of unlistedDaemons) byState.set(info.state, (byState.get(info.state) ?? 0) + 1)
  const failed = countFailed(map)
  const damaged = countDamaged(map)
  return [
    printFilesystems(map),
    listsNames ? ` {${roles.join(',')}}` : '',
    ...sortedEntries(byState, byNumber).map(([state, count]) =>
      count === 0 ? '' : ` ${count} ${mdsStateName(state)}`,
    ),
    failed > 0 ? `, ${failed} failed` : '',
    damaged > 0 ? `, ${damaged} damaged` : '',
  ].join('')
}

/** The `mds:` line of `ceph status`; empty without a file system. */
export const printDaemonSummary = (map: FsMap): string => {
  if (map.filesystems.size === 0) return ''
  const failed = countFailed(map)
  const standby = map.standbyDaemons.size
  const standbyReplayCount = sumOverFilesystems(map, ({ mdsMap }) =>
    countInState(mdsMap, MDS_STATE.STANDBY_REPLAY),
  )
  return [
    `${sumOverFilesystems(map, ({ mdsMap }) => mdsMap.up.size)}/${sumOverFilesystems(map, ({ mdsMap }) => mdsMap.in.size)} daemons up`,
    failed > 0 ? ` (${failed} failed)` : '',
    standby > 0 ? `, ${standby} standby` : '',
    standbyReplayCount > 0 ? `, ${standbyReplayCount} hot standby` : '',
  ].join('')
}

const volumeStateOf = ({ mdsMap }: Filesystem): 'failed' | 'recovering' | 'stopped' | 'healthy' =>
  mdsMap.failed.size > 0
    ? 'failed'
    : isDegraded(mdsMap)
      ? 'recovering'
      : mdsMap.maxMds === 0
        ? 'stopped'
        : 'healthy'

/** The `volumes:` line in the `data:` section of `ceph status`; empty without a file system. */
export const printFsSummary = (map: FsMap): string => {
  const all = [...map.filesystems.values()]
  if (all.length === 0) return ''
  const count = (condition: ReturnType<typeof volumeStateOf>): number =>
    all.filter((fs) => volumeStateOf(fs) === condition).length
  const others = (['recovering', 'failed', 'stopped'] as const)
    .filter((condition) => count(condition) > 0)
    .map((condition) => `, ${count(condition)} ${condition}`)
  const damaged = all.filter(({ mdsMap }) => mdsMap.damaged.size > 0).length
  return (
    `    volumes: ${count('healthy')}/${all.length} healthy${others.join('')}` +
    `${damaged > 0 ? `; ${damaged} damaged` : ''}\n`
  )
}
