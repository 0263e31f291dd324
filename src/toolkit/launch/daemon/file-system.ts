/** The CephFS of a local cluster with metadata servers. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { decodeJsonReply } from '#base/decode-json.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { runCommands } from '../first-commands.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import type { LocalDaemon } from './local-daemons.ts'

type Outcome = Promise<E.Either<string, unknown>>

const NAME = 'cephfs'
const PG_NUM = '16'

const FsDump = t.type({
  filesystems: t.array(
    t.type({ mdsmap: t.type({ fs_name: t.string, info: t.record(t.string, t.type({ state: t.string })) }) }),
  ),
})

const listFileSystems = async ({ directory }: ClusterFiles) => {
  const reply = await runQuorumCommand(directory, ['fs', 'dump'], { format: 'json' })
  const maps = decodeJsonReply(FsDump, reply)?.filesystems.map(({ mdsmap }) => mdsmap)
  return E.isLeft(reply) ? reply : E.fromNullable('the reply to fs dump cannot be decoded')(maps)
}

/** Creates a file system for the metadata servers when the cluster has none. */
export const createFileSystem = async (cluster: ClusterFiles, daemons: readonly LocalDaemon[]): Outcome => {
  if (!daemons.some(({ kind }) => kind === 'mds')) return E.right(undefined)
  const existing = await listFileSystems(cluster)
  if (E.isLeft(existing) || existing.right.length > 0) return existing
  const pools = [`${NAME}.meta`, `${NAME}.data`]
  // The user may do in the file system what root may, such as change an owner, or write to a subvolume of the manager.
  const permit = process.getuid?.() === 0 ? [] : [['config', 'set', 'client', 'client_permissions', 'false']]
  const created = await runCommands(cluster, [
    ...permit,
    ...pools.map((pool) => ['osd', 'pool', 'create', pool, PG_NUM]),
  ])
  return E.isLeft(created) ? created : runQuorumCommand(cluster.directory, ['fs', 'new', NAME, ...pools])
}

/** Leaves their pools. */
export const removeFileSystems = async (cluster: ClusterFiles): Outcome => {
  const existing = await listFileSystems(cluster)
  if (E.isLeft(existing)) return existing
  const commandsOf = (verb: string, ...flags: readonly string[]) =>
    existing.right.map(({ fs_name: name }) => ['fs', verb, name, ...flags])
  const failed = await runCommands(cluster, commandsOf('fail'))
  // Newer releases ask for that while a metadata server has a health warning; older ones do not know it.
  const forced = E.isLeft(failed)
    ? await runCommands(cluster, commandsOf('fail', '--yes-i-really-mean-it'))
    : failed
  return E.isLeft(forced) ? forced : runCommands(cluster, commandsOf('rm', '--yes-i-really-mean-it'))
}

export const hasActiveFileSystem = async (cluster: ClusterFiles): Promise<boolean> => {
  const existing = await listFileSystems(cluster)
  const infos = E.isLeft(existing) ? [] : existing.right.flatMap(({ info }) => Object.values(info))
  return infos.some(({ state }) => state === 'up:active')
}
