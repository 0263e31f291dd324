/** The buckets with which a gateway starts, and the reset to that state. Source: ceph doc/radosgw/adminops.rst. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '../../node/os/system-error.ts'
import { decodeJsonReply } from '../../base/decode-json.ts'
import { type GatewayAccess, gatewayAccess } from './gateway-client.ts'
import { askGateway } from './gateway-request.ts'
import type { ClusterFiles } from '../local-cluster.ts'

type Outcome = Promise<E.Either<string, void>>

/** How many buckets are deleted at once. The gateway has 32 threads. */
const PARALLEL_REQUESTS = 16

const bucketsFile = ({ directory }: ClusterFiles): string => join(directory, 's3.buckets')

/** Creates those of `names` that the main user lacks, and remembers them for `resetS3`. Errors: a message for the user. */
export const createBuckets = async (
  cluster: ClusterFiles,
  access: GatewayAccess,
  names: readonly string[],
): Outcome => {
  for (const name of names) {
    const found = await askGateway(access, 'HEAD', `/${name}`)
    const created = E.isRight(found) ? found : await askGateway(access, 'PUT', `/${name}`)
    if (E.isLeft(created)) return E.left(`the bucket ${name} cannot be created: ${created.left}`)
  }
  return trySystemCall(() => writeFileSync(bucketsFile(cluster), names.join('\n')))
}

/** Deletes the buckets of all users, with their versions and uploads, and creates the buckets of the start again. */
export const resetS3 = async (cluster: ClusterFiles): Outcome => {
  const access = gatewayAccess(cluster)
  if (access === undefined)
    return E.left('the cluster has no S3 gateway; start it with --rgw (in the library: rgw)')
  const first = trySystemCall(() => readFileSync(bucketsFile(cluster), 'utf8').split('\n').filter(Boolean))
  if (E.isLeft(first))
    return E.left(`${bucketsFile(cluster)}: ${first.left}; wait until the gateway has started`)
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
  return failures.length === 0
    ? createBuckets(cluster, access, first.right)
    : E.left(`these buckets cannot be deleted: ${failures.join(', ')}`)
}
