/** The pools with which a local cluster starts, each given as NAME[:APPLICATION]. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { runCommands } from '../first-commands.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { confValue } from '../setting/settings.ts'
import { readOsdmap } from './osd-dump.ts'

export const poolsProblem = (pools: readonly string[]): string | undefined => {
  const invalidPool = pools.find((pool) => !/^[^:]+(?::[^:]+)?$/.test(pool))
  return invalidPool === undefined ? undefined : `the pool '${invalidPool}' is not NAME or NAME:APPLICATION`
}

/** Creates the pools; existing pools keep their data. Errors: a message for the user. */
export const createPools = async (
  cluster: ClusterFiles,
  pools: readonly string[],
  pgs = 8,
): Promise<E.Either<string, unknown>> => {
  if (pools.length === 0) return E.right(undefined)
  const map = await readOsdmap(cluster)
  if (E.isLeft(map)) return map
  const wanted = pools.map((pool) => {
    const [name = '', application] = pool.split(':')
    const existing = map.right.pools.find(({ pool_name: other }) => other === name)
    const tags = Object.keys(existing?.application_metadata ?? {})
    const isTagged = application === undefined ? tags.length > 0 : tags.includes(application)
    return { name, application, isNew: existing === undefined, isTagged }
  })
  const release = releaseOfName(confValue(cluster, 'monclave_release') ?? '') ?? RELEASE.pacific
  // Newer releases reserve names with a leading dot for Ceph's own pools.
  const confirmation = (name: string) =>
    name.startsWith('.') && release >= SINCE.reservedPoolNames ? ['--yes-i-really-mean-it'] : []
  const created = await runCommands(
    cluster,
    // Turn the autoscaler off, because it would split the PGs while a test runs.
    wanted
      .filter(({ isNew }) => isNew)
      .map(({ name }) => [
        'osd',
        'pool',
        'create',
        name,
        String(pgs),
        '--autoscale-mode=off',
        ...confirmation(name),
      ]),
  )
  if (E.isLeft(created)) return created
  return runCommands(
    cluster,
    // Always enable an application: a pool without one raises a health warning.
    wanted
      .filter(({ isTagged }) => !isTagged)
      .map(({ name, application = 'rados' }) => ['osd', 'pool', 'application', 'enable', name, application]),
  )
}
