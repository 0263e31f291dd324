/** The pools with which a local cluster starts, each given as NAME[:APPLICATION]. */
import * as E from 'fp-ts/lib/Either.js'
import { askQuorum } from '../client/ceph-command.ts'
import type { ClusterFiles } from './local-cluster.ts'

export const poolsProblem = (pools: readonly string[]): string | undefined => {
  const wrong = pools.find((pool) => !/^[^:]+(?::[^:]+)?$/.test(pool))
  return wrong === undefined ? undefined : `the pool '${wrong}' is not NAME or NAME:APPLICATION`
}

/** Creates the pools; existing pools keep their data. Errors: a message for the user. */
export const makePools = async (
  { directory }: ClusterFiles,
  pools: readonly string[],
  pgs = 8,
): Promise<E.Either<string, unknown>> => {
  const ask = (...words: readonly string[]) =>
    askQuorum(directory, ['osd', 'pool', ...words], { format: 'json' })
  const made = await Promise.all(
    pools.map(async (pool) => {
      const [name = '', application] = pool.split(':')
      // The autoscaler would split the PGs while a test runs.
      const created = await ask('create', name, String(pgs), '--autoscale-mode=off')
      const tags = E.isLeft(created) ? created : await ask('application', 'get', name)
      if (E.isLeft(tags) || (application === undefined && tags.right.trim() !== '{}')) return tags
      // A pool without an application is a health warning.
      return ask('application', 'enable', name, application ?? 'rados')
    }),
  )
  return made.find(E.isLeft) ?? E.right(undefined)
}
