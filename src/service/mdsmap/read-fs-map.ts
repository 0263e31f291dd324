/**
 * Decodes a stored FSMap.
 *
 * A new file system is stored without the inline data compat feature, which every daemon since release 14 supports. Every reader adds
 * the feature, so that it is included in the next epoch.
 * Source: ceph src/mds/MDSMap.cc MDSMap::decode.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { DecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { withInlineData } from '#ceph/map/fs-map/compat.ts'
import { decodeFsMap, type FsMap } from '#ceph/map/fs-map/fs-map.ts'

export const readFsMap = (bytes: Buffer): E.Either<DecodeError, FsMap> =>
  E.map((map: FsMap) => ({
    ...map,
    filesystems: new Map(
      [...map.filesystems].map(([fscid, fs]) => {
        const daemons = [...fs.mdsMap.mdsInfo].map(
          ([gid, info]) => [gid, { ...info, compat: withInlineData(info.compat) }] as const,
        )
        return [
          fscid,
          {
            ...fs,
            mdsMap: { ...fs.mdsMap, compat: withInlineData(fs.mdsMap.compat), mdsInfo: new Map(daemons) },
          },
        ]
      }),
    ),
  }))(decodeFrom(decodeFsMap, bytes))
