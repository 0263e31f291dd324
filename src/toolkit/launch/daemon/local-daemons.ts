/**
 * Plans the managers, OSDs and metadata servers of a local cluster: those that exist, and those to be created. Each has
 * a directory in the cluster's directory, like a monitor:
 *
 *   mgr.x, mgr.y, …   managers          osd.0, osd.1, …   OSDs          mds.a, mds.b, …   metadata servers
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import { PLAN_FILE } from '#toolkit/simulation/plan.ts'
import type { ClusterFiles } from '../local-cluster.ts'

export type DaemonKind = 'mgr' | 'osd' | 'mds'

export interface LocalDaemon {
  readonly kind: DaemonKind
  /** The entity name, such as `osd.0`. */
  readonly name: string
  /** The name without the type, such as `0`. */
  readonly id: string
  /** The daemon's data directory. */
  readonly directory: string
  readonly keyring: string
  readonly adminSocket: string
  readonly log: string
}

/** Wanted number of daemons of each kind; undefined: as many as exist. */
export interface DaemonCounts {
  readonly mgr: number | undefined
  readonly osd: number | undefined
  readonly mds: number | undefined
  /** Whether to run an S3 gateway, which needs an OSD. */
  readonly rgw?: boolean
}

interface KindInfo {
  readonly pluralName: string
  /** The option of `monclave run` that sets the count, with the variable of `make run` in parentheses. */
  readonly option: string
  readonly ids: readonly string[]
}

const OSDS_MAX = 100

const KINDS: Readonly<Record<DaemonKind, KindInfo>> = {
  mgr: { pluralName: 'managers', option: '--managers (MGR)', ids: ['x', 'y', 'z'] },
  osd: {
    pluralName: 'OSDs',
    option: '--osds (OSD)',
    ids: Array.from({ length: OSDS_MAX }, (_, i) => String(i)),
  },
  mds: {
    pluralName: 'metadata servers',
    option: '--metadata-servers (MDS)',
    ids: ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'],
  },
}

/** The order in which the kinds of daemons are started. */
const START_ORDER: readonly DaemonKind[] = ['mgr', 'osd', 'mds']

/**
 * The planned daemons of `cluster`: those in its directory, and new ones up to `counts`. A kind without a count gets one daemon
 * when another kind needs it: a manager for OSDs, an OSD for metadata servers. Errors: a message for the user.
 */
export const plannedDaemons = (
  cluster: ClusterFiles,
  counts: DaemonCounts,
): E.Either<string, readonly LocalDaemon[]> => {
  const names = trySystemCall(() => (existsSync(cluster.directory) ? readdirSync(cluster.directory) : []))
  if (E.isLeft(names)) return E.left(`${cluster.directory}: ${names.left}`)
  const isSimulated = names.right.includes(PLAN_FILE)
  if (isSimulated && needsOsds(counts)) return E.left(`${cluster.directory}: ${NO_REAL_OSDS}`)
  const hasManager = names.right.some((name) => /^mgr\.\w$/.test(name))
  const ids = plannedIds(
    names.right,
    isSimulated && !hasManager ? { ...counts, mgr: counts.mgr ?? 1 } : counts,
  )
  return E.map((planned: DaemonIds) =>
    START_ORDER.flatMap((kind) => planned[kind].map((id) => makeLocalDaemon(cluster.directory, kind, id))),
  )(E.mapLeft((why: string) => `${cluster.directory}: ${why}`)(ids))
}

/** The daemons that have a directory in `cluster`. */
export const existingDaemons = ({ directory }: Pick<ClusterFiles, 'directory'>): readonly LocalDaemon[] =>
  START_ORDER.flatMap((kind) => KINDS[kind].ids.map((id) => makeLocalDaemon(directory, kind, id))).filter(
    (daemon) => existsSync(daemon.directory),
  )

export const NO_REAL_OSDS =
  'simulated OSDs store no objects, so their cluster can have no other OSDs, metadata servers or gateway'

export const needsOsds = ({ osd = 0, mds = 0, rgw = false }: DaemonCounts): boolean => osd + mds > 0 || rgw

type DaemonIds = Readonly<Record<DaemonKind, readonly string[]>>

/** Like `plannedDaemons`, but from the names in the cluster's directory. */
export const plannedIds = (names: readonly string[], counts: DaemonCounts): E.Either<string, DaemonIds> => {
  const found = (kind: DaemonKind): readonly string[] =>
    KINDS[kind].ids.filter((id) => names.includes(`${kind}.${id}`))
  const countError = START_ORDER.map((kind) => countProblem(kind, found(kind).length, counts[kind])).find(
    (problem) => problem !== undefined,
  )
  if (countError !== undefined) return E.left(countError)
  const planned = (kind: DaemonKind, minCount: number): readonly string[] => {
    const existing = found(kind)
    const count = counts[kind] ?? Math.max(existing.length, minCount)
    const free = KINDS[kind].ids.filter((id) => !existing.includes(id))
    return [...existing, ...free.slice(0, count - existing.length)]
  }
  const mds = planned('mds', 0)
  const osd = planned('osd', mds.length > 0 || counts.rgw === true ? 1 : 0)
  // A cluster that has OSDs but no manager was created so on purpose.
  const mgr = planned('mgr', found('osd').length > 0 ? 0 : Math.min(osd.length, 1))
  if (mds.length > 0 && osd.length === 0) return E.left('metadata servers need at least one OSD')
  if (counts.rgw === true && osd.length === 0) return E.left('an S3 gateway needs at least one OSD')
  return E.right({ mgr, osd, mds })
}

const countProblem = (kind: DaemonKind, found: number, wanted = found): string | undefined => {
  const { pluralName, option, ids } = KINDS[kind]
  if (!Number.isInteger(wanted) || wanted < 0 || wanted > ids.length)
    return `the number of ${pluralName} must be from 0 to ${ids.length}, not ${wanted}`
  return wanted < found
    ? `already has ${found} ${pluralName}; start it without ${option}, or create another cluster in a different directory`
    : undefined
}

const makeLocalDaemon = (directory: string, kind: DaemonKind, id: string): LocalDaemon => {
  const name = `${kind}.${id}`
  return {
    kind,
    name,
    id,
    directory: join(directory, name),
    keyring: join(directory, name, 'keyring'),
    adminSocket: join(directory, `ceph-${name}.asok`),
    log: join(directory, `${name}.log`),
  }
}
