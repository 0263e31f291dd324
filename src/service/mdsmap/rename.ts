/** Renames a file system, and updates its pools' application tags. */
import type { Filesystem } from '#ceph/map/fs-map/fs-map.ts'
import type { Context, ServicePendings } from '../contract.ts'
import { withMdsFields } from './fs-command.ts'
import { withPoolTagged } from './pool-use.ts'

export const withFsRenamed = (
  context: Context,
  pendings: ServicePendings,
  fs: Filesystem,
  fsName: string,
): ServicePendings => {
  const { dataPools, metadataPool } = fs.mdsMap
  const withDataPoolsTagged = dataPools.reduce(
    (next, pool) => withPoolTagged(context, next, pool, 'data', fsName),
    withMdsFields(pendings, fs, { fsName }),
  )
  return withPoolTagged(context, withDataPoolsTagged, metadataPool, 'metadata', fsName)
}
