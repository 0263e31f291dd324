/** The buckets with which a gateway starts, and the reset to that state. Source: ceph doc/radosgw/adminops.rst. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { decodeJsonReply } from '#base/decode-json.ts'
import { toolsDirectory } from '../environment.ts'
import { runForOutput } from '../process/child-process.ts'
import { readList } from '../remembered-list.ts'
import type { GatewayAccess, ServedCluster } from './gateway-client.ts'
import { askGateway } from './gateway-request.ts'

type Outcome = Promise<E.Either<string, void>>

/** How many buckets are deleted at once. The gateway has 32 threads. */
const PARALLEL_REQUESTS = 16

/** Creates those of `names` that the main user lacks. Errors: a message for the user. */
export const createBuckets = async (access: GatewayAccess, names: readonly string[]): Outcome => {
  for (const name of names) {
    const found = await askGateway(access, 'HEAD', `/${name}`)
    const created = E.isRight(found) ? found : await askGateway(access, 'PUT', `/${name}`)
    if (E.isLeft(created)) return E.left(`the bucket ${name} cannot be created: ${created.left}`)
  }
  return E.right(undefined)
}

/** Replaces the buckets, and frees their space: the gateway's collector would keep all but the first 4 MiB of each object for two hours. */
export const resetS3 = async (cluster: ServedCluster, isRunning: boolean): Outcome => {
  // Another gateway may have its port.
  if (cluster.gateway !== undefined && !isRunning) return E.left('rgw is not running; start it first')
  const fetched = join(toolsDirectory(cluster), 'radosgw-admin')
  const program = existsSync(fetched) ? fetched : 'radosgw-admin'
  return replaceBuckets(cluster, () =>
    runForOutput([program, '-c', cluster.conf, 'gc', 'process', '--include-all']),
  )
}

/**
 * Deletes the buckets of all users, with their versions and uploads, and after `whenDeleted` creates the cluster's first buckets again.
 * Errors: a message for the user.
 */
export const replaceBuckets = async (
  cluster: ServedCluster,
  whenDeleted: () => Promise<E.Either<string, unknown>>,
): Outcome => {
  const access = cluster.gateway
  if (access === undefined)
    return E.left('the cluster has no S3 gateway; start it with --rgw (in the library: rgw)')
  const first = readList(cluster, 'buckets')
  if (E.isLeft(first)) return first
  const listing = await askGateway(access, 'GET', '/admin/metadata/bucket?format=json')
  const names = decodeJsonReply(t.array(t.string), listing)
  if (names === undefined)
    return E.left(`the gateway's admin API does not list the buckets: ${E.toUnion(listing)}`)
  const failures: string[] = []
  const deleteNext = async (): Promise<void> => {
    for (let name = names.pop(); name !== undefined; name = names.pop()) {
      const path = `/admin/bucket?bucket=${encodeURIComponent(name)}&purge-objects=true`
      const reply = await askGateway(access, 'DELETE', path)
      if (E.isLeft(reply) && reply.left !== 'NoSuchBucket') failures.push(`${name} (${reply.left})`)
    }
  }
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, deleteNext))
  if (failures.length > 0) return E.left(`these buckets cannot be deleted: ${failures.join(', ')}`)
  const result = await whenDeleted()
  return E.isLeft(result) ? result : createBuckets(access, first.right)
}
