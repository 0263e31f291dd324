/** Keeps `monclave ceph` from reaching another cluster than that of its directory. A copy has the ports and the keys of its original. */
import * as E from 'fp-ts/lib/Either.js'
import { resolve } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { describeSilence } from '#io/admin/client.ts'
import { parseWithCephArgs } from '#toolkit/client/ceph-arguments.ts'
import { DEFAULT_DIRECTORY } from '#toolkit/client/ceph-command.ts'
import { checkPortsFree } from '#toolkit/launch/cluster-location.ts'
import { findCluster, isUnstartedCopy, runsInItsDirectory } from '#toolkit/launch/local-cluster.ts'

/** A message if the directory of `words` has a local cluster that does not run, while its ports are in use. */
export const foreignClusterProblem = async (words: readonly string[]): Promise<string | undefined> => {
  const args = parseWithCephArgs(process.env, words)
  if (E.isLeft(args) || args.right.help || (args.right.conf ?? args.right.adminSocket) !== undefined)
    return undefined
  const isDefault = (args.right.cluster ?? process.env['CEPH_CONF']) === undefined && !words.includes('-m')
  const directory = args.right.directory ?? (isDefault ? DEFAULT_DIRECTORY : undefined)
  const cluster =
    directory === undefined ? undefined : E.getOrElseW(() => undefined)(findCluster(resolve(directory)))
  if (cluster === undefined || !runsInItsDirectory(cluster)) return undefined
  // Not the launcher, because monitors can also be started by hand.
  const states = await Promise.all(cluster.monitors.map(({ adminSocket }) => describeSilence(adminSocket)))
  if (!isUnstartedCopy(cluster) && states.includes('does not reply')) return undefined
  return (await checkPortsFree(cluster.monitors.map(({ port }) => port))) === undefined
    ? undefined
    : `the cluster in ${cluster.directory} is not running, and another program has its ports; to start it: monclave run --port 0 --dir ${shellQuote(cluster.directory)}`
}
