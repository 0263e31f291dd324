/** Formats the FSMap and its file systems as JSON and as text. Source: ceph src/mds/FSMap.cc dump, print. */
import type { Json, JsonRecord } from '#base/json.ts'
import { byBigint, byBytes, sortedEntries } from '#base/ordered.ts'
import { printUtimeColon, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import type { MirrorInfo } from '#ceph/map/fs-map/mirror-info.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { compatJson, printCompat } from './compat-text.ts'
import { mdsInfoJson, mdsMapJson, printMdsInfo, printMdsMap } from './mds-map-text.ts'

const mirrorJson = ({ peers }: MirrorInfo): JsonRecord => ({
  peers: new Map<string, Json>(
    [...peers]
      .sort((a, b) => byBytes(a.uuid, b.uuid))
      .map(({ uuid, clientName, clusterName, fsName }) => [
        uuid,
        { remote: { client_name: clientName, cluster_name: clusterName, fs_name: fsName } },
      ]),
  ),
})

export const filesystemJson = ({ fscid, mdsMap, mirrorInfo }: Filesystem, release: number): JsonRecord => ({
  mdsmap: mdsMapJson(mdsMap, release),
  id: fscid,
  ...(mirrorInfo.mirrored ? { mirror_info: mirrorJson(mirrorInfo) } : {}),
})

/** The FSMap as JSON, with the fields that `release` shows. */
export const fsMapJson = (map: FsMap, release: number): JsonRecord => ({
  epoch: map.epoch,
  ...(release >= SINCE.btimeAndQuiesce ? { btime: printUtimeColon(map.btime ?? UTIME_ZERO) } : {}),
  default_fscid: map.legacyClientFscid,
  compat: compatJson(map.defaultCompat),
  feature_flags: {
    enable_multiple: map.enableMultiple,
    ever_enabled_multiple: map.everEnabledMultiple,
  },
  standbys: sortedEntries(map.standbyDaemons, byBigint).map(([gid, info]) => ({
    ...mdsInfoJson(info),
    epoch: map.standbyEpochs.get(gid) ?? 0,
  })),
  filesystems: [...map.filesystems.values()].map((fs) => filesystemJson(fs, release)),
})

const printMirror = ({ mirrored, peers }: MirrorInfo): string => {
  if (!mirrored) return ''
  const texts = [...peers]
    .sort((a, b) => byBytes(a.uuid, b.uuid))
    .map(
      ({ uuid, clientName, clusterName, fsName }) =>
        `{uuid=${uuid}, remote_cluster={client_name=${clientName}, cluster_name=${clusterName}, fs_name=${fsName}}}`,
    )
  return `[peers=${texts.join(',')}]\n`
}

export const printFilesystem = ({ fscid, mdsMap, mirrorInfo }: Filesystem, release: number): string =>
  `Filesystem '${mdsMap.fsName}' (${fscid})\n${printMdsMap(mdsMap, release)}${printMirror(mirrorInfo)}`

const printBit = (b: boolean): string => (b ? '1' : '0')

/** The FSMap as text, with the fields that `release` shows. */
export const printFsMap = (map: FsMap, release: number): string => {
  const standbys = sortedEntries(map.standbyDaemons, byBigint).map(([, info]) => `${printMdsInfo(info)}\n`)
  return (
    `e${map.epoch}\n` +
    (release >= SINCE.btimeAndQuiesce ? `btime ${printUtimeColon(map.btime ?? UTIME_ZERO)}\n` : '') +
    `enable_multiple, ever_enabled_multiple: ${printBit(map.enableMultiple)},${printBit(map.everEnabledMultiple)}\n` +
    `default compat: ${printCompat(map.defaultCompat)}\n` +
    `legacy client fscid: ${map.legacyClientFscid}\n` +
    ' \n' +
    (map.filesystems.size === 0 ? 'No filesystems configured\n' : '') +
    [...map.filesystems.values()].map((fs) => `${printFilesystem(fs, release)} \n \n`).join('') +
    (standbys.length === 0 ? '' : 'Standby daemons:\n \n') +
    standbys.join('')
  )
}
