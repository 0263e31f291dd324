/** Deletes pools of a local cluster, whatever protects them. */
import * as E from 'fp-ts/lib/Either.js'
import { type Commands, runCommands } from '../first-commands.ts'
import { type ClusterFiles, findCluster } from '../local-cluster.ts'
import { askDaemon, daemonOption, type OsdDump, readOsdmap } from './osd-dump.ts'

type Outcome = Promise<E.Either<string, void>>
type Pool = OsdDump['pools'][number]

const WITHOUT_PROTECTION = { mon_allow_pool_delete: 'true', monclave_pool_trash: '0' }

/** At the admin sockets, because the configuration database would not override ceph.conf. */
const withoutProtection = async (cluster: ClusterFiles, remove: () => Outcome): Outcome => {
  const found = findCluster(cluster.directory)
  if (E.isLeft(found)) return found
  const override = async (name: string, option: string, value: string) => {
    if (((await daemonOption(cluster, name, option)) ?? value) === value) return []
    await askDaemon(cluster, name, { prefix: 'config set', var: option, val: [value] })
    return [{ name, option }]
  }
  const overridden = await Promise.all(
    (found.right?.monitors ?? []).flatMap(({ name }) =>
      Object.entries(WITHOUT_PROTECTION).map(([option, value]) => override(`mon.${name}`, option, value)),
    ),
  )
  const result = await remove()
  await Promise.all(
    overridden
      .flat()
      .map(({ name, option }) => askDaemon(cluster, name, { prefix: 'config unset', var: option })),
  )
  return result
}

const removalSteps = (map: OsdDump, pools: readonly Pool[]): readonly Commands[] => {
  const tiers = pools.flatMap(({ pool_name: name, tier_of: base }) =>
    map.pools.filter(({ pool }) => pool === base).map(({ pool_name: baseName }) => [baseName, name] as const),
  )
  const protectedPools = pools.filter(({ flags_names: flags }) => flags.includes('nodelete'))
  return [
    protectedPools.map(({ pool_name: name }) => ['osd', 'pool', 'set', name, 'nodelete', 'false']),
    tiers.map(([base]) => ['osd', 'tier', 'remove-overlay', base]),
    tiers.map((names) => ['osd', 'tier', 'remove', ...names]),
    pools.map(({ pool_name: name }) => [
      'osd',
      'pool',
      'rm',
      `--pool=${name}`,
      `--pool2=${name}`,
      '--yes-i-really-really-mean-it',
    ]),
  ]
}

/** Errors: a message for the user. */
export const removePools = (cluster: ClusterFiles, isRemoved: (pool: Pool) => boolean): Outcome =>
  withoutProtection(cluster, async () => {
    const map = await readOsdmap(cluster)
    if (E.isLeft(map)) return map
    for (const commands of removalSteps(map.right, map.right.pools.filter(isRemoved))) {
      const result = await runCommands(cluster, commands)
      if (E.isLeft(result)) return result
    }
    return E.right(undefined)
  })
