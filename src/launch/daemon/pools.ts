/** The pools with which a local cluster starts, each given as NAME[:APPLICATION]. */
import * as E from 'fp-ts/lib/Either.js'
import { runQuorumCommand } from '../../client/ceph-command.ts'
import type { ClusterFiles } from '../local-cluster.ts'

export const poolsProblem = (pools: readonly string[]): string | undefined => {
  const invalidPool = pools.find((pool) => !/^[^:]+(?::[^:]+)?$/.test(pool))
  return invalidPool === undefined ? undefined : `the pool '${invalidPool}' is not NAME or NAME:APPLICATION`
}

/** Creates the pools; existing pools keep their data. Errors: a message for the user. */
export const createPools = async (
  { directory }: ClusterFiles,
  pools: readonly string[],
  pgs = 8,
): Promise<E.Either<string, unknown>> => {
  const poolCommand = (...words: readonly string[]) =>
    runQuorumCommand(directory, ['osd', 'pool', ...words], { format: 'json' })
  const results = await Promise.all(
    pools.map(async (pool) => {
      const [name = '', application] = pool.split(':')
      // Turn the autoscaler off, because it would split the PGs while a test runs.
      const createResult = await poolCommand('create', name, String(pgs), '--autoscale-mode=off')
      const tags = E.isLeft(createResult) ? createResult : await poolCommand('application', 'get', name)
      if (E.isLeft(tags) || (application === undefined && tags.right.trim() !== '{}')) return tags
      // Always enable an application: a pool without one raises a health warning.
      return poolCommand('application', 'enable', name, application ?? 'rados')
    }),
  )
  return results.find(E.isLeft) ?? E.right(undefined)
}
