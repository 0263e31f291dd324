/** Chooses the programs for the daemons of a local cluster. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '../node/os/system-error.ts'
import type { DaemonPlan } from './bring-up.ts'
import { findPrograms } from './ceph-programs.ts'
import type { OsdStore } from './create-daemons.ts'
import { hasGateway } from './gateway.ts'
import type { LocalCluster } from './local-cluster.ts'
import type { DaemonCounts, LocalDaemon } from './local-daemons.ts'

export interface DaemonRequest {
  readonly daemons: DaemonCounts
  /** Absolute path of the root file system that contains Ceph's daemons. If undefined, the previous start's value is reused. */
  readonly cephRoot: string | undefined
  /** The object store of new OSDs. */
  readonly store: OsdStore
}

/** The file in the cluster's directory that stores `cephRoot`. */
const ROOT_FILE = 'ceph-root'

/** Returns the plan for starting `daemons`; undefined when there are none. Errors: which programs are missing. */
export const prepareDaemonPlan = async (
  { cephRoot, store, daemons: counts }: DaemonRequest,
  cluster: LocalCluster,
  daemons: readonly LocalDaemon[],
): Promise<E.Either<string, DaemonPlan | undefined>> => {
  if (daemons.length === 0) return E.right(undefined)
  const rootFile = join(cluster.directory, ROOT_FILE)
  const root = cephRoot ?? (existsSync(rootFile) ? readFileSync(rootFile, 'utf8') : undefined)
  const rgw = counts.rgw === true || hasGateway(cluster)
  const programs = await findPrograms(root, [...new Set(daemons.map(({ kind }) => kind))], rgw)
  if (E.isLeft(programs)) return programs
  const saved = trySystemCall(() => cephRoot === undefined || writeFileSync(rootFile, cephRoot))
  return E.isLeft(saved)
    ? E.left(`${rootFile}: ${saved.left}`)
    : E.right({ programs: programs.right, daemons, store, rgw })
}
