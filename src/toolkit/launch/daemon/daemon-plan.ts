/** Plans the daemons of a local cluster whose files exist. */
import * as E from 'fp-ts/lib/Either.js'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import type { CephMonitor } from '../ceph/ceph-monitor.ts'
import { writeTools } from '../ceph/ceph-root.ts'
import { type CephChoice, ROOT_FILE } from '../ceph/choose-ceph.ts'
import { hasGateway } from '../gateway/gateway-client.ts'
import type { GatewayOptions } from '../gateway/gateway-options.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import type { DaemonPlan } from './bring-up.ts'
import { type DaemonCounts, plannedDaemons } from './local-daemons.ts'
import type { OsdStore } from './osd-store.ts'

export interface DaemonRequest {
  readonly daemons: DaemonCounts
  readonly ceph: CephChoice
  /** Undefined for Monclave's monitors. */
  readonly cephMon: CephMonitor | undefined
  /** The object store of new OSDs. */
  readonly store: OsdStore
  /** Undefined: a gateway only if the cluster has had one. */
  readonly gateway: GatewayOptions | undefined
}

/** Returns the plan for starting the daemons; undefined when there are none. Errors: a message, such as which programs are missing. */
export const prepareDaemonPlan = (
  { ceph: { root, programs }, store, daemons: counts, gateway }: DaemonRequest,
  cluster: ClusterFiles,
): E.Either<string, DaemonPlan | undefined> => {
  if (programs !== undefined && E.isLeft(programs)) return programs
  const tools = writeTools(cluster, root)
  if (E.isLeft(tools)) return tools
  if (programs === undefined) return E.right(undefined)
  const rootFile = join(cluster.directory, ROOT_FILE)
  const saved = trySystemCall(() => root === undefined || writeFileSync(rootFile, root))
  if (E.isLeft(saved)) return E.left(`${rootFile}: ${saved.left}`)
  const rgw = gateway ?? (hasGateway(cluster) ? {} : undefined)
  const daemons = plannedDaemons(cluster, { ...counts, rgw: rgw !== undefined })
  if (E.isLeft(daemons)) return daemons
  // The directories record which daemons the cluster has, even if this start is interrupted.
  const created = trySystemCall(() => {
    for (const { directory } of daemons.right) mkdirSync(directory, { recursive: true, mode: 0o700 })
  })
  return E.isLeft(created)
    ? E.left(`${cluster.directory}: ${created.left}`)
    : E.right({ programs: programs.right, daemons: daemons.right, store, rgw })
}
