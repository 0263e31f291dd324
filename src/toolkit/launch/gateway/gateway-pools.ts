/** The pools of a local cluster's gateway. */
import * as E from 'fp-ts/lib/Either.js'
import { createPools } from '../daemon/pools.ts'
import { removePools } from '../daemon/remove-pools.ts'
import type { ClusterFiles } from '../local-cluster.ts'

/** Pools that are created in advance, as the gateway would create them one by one, and with 32 PGs. */
const METADATA_POOLS = ['log', 'control', 'meta', 'buckets.index', 'buckets.non-ec']
/** This one has several PGs, so that the fault of one OSD hits only some objects. */
export const DATA_POOL = 'default.rgw.buckets.data'

/** Whether a pool has the users, buckets or configuration of a zone, as opposed to its objects. */
export const isGatewayMetadata = (name: string): boolean =>
  ['root', 'otp', ...METADATA_POOLS].some((suffix) => name.endsWith(`.rgw.${suffix}`))

/** Creates those that are missing. Errors: a message for the user. */
export const createGatewayPools = async (cluster: ClusterFiles): Promise<E.Either<string, unknown>> => {
  const pools = ['.rgw.root:rgw', ...METADATA_POOLS.map((pool) => `default.rgw.${pool}:rgw`)]
  const results = await Promise.all([
    createPools(cluster, pools, 1),
    createPools(cluster, [`${DATA_POOL}:rgw`]),
  ])
  return results.find(E.isLeft) ?? E.right(undefined)
}

/** Errors: a message for the user. */
export const replaceGatewayPool = async (
  cluster: ClusterFiles,
  name: string,
): Promise<E.Either<string, unknown>> => {
  const removed = await removePools(cluster, ({ pool_name: other }) => other === name)
  return E.isLeft(removed) ? removed : createGatewayPools(cluster)
}

/**
 * Prepares for a gateway that follows an earlier one. The watches of that stay on the objects of the control pool, and each change of a user
 * or a bucket would wait for them, for half a minute in all. The objects are empty, and every gateway creates them.
 * Source: ceph src/rgw/services/svc_notify.cc init_watch, robust_notify.
 */
export const dropWatches = (cluster: ClusterFiles): Promise<E.Either<string, unknown>> =>
  replaceGatewayPool(cluster, 'default.rgw.control')
