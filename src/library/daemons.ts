/** Starts the managers, OSDs, metadata servers and S3 gateway that `startCluster` is asked for. */
import * as E from 'fp-ts/lib/Either.js'
import { resolve } from 'node:path'
import { bringUpDaemons } from '../launch/bring-up.ts'
import { prepareDaemonPlan } from '../launch/daemon-plan.ts'
import { hasGateway } from '../launch/gateway.ts'
import { createPools } from '../launch/pools.ts'
import type { LocalCluster } from '../launch/local-cluster.ts'
import { plannedDaemons } from '../launch/local-daemons.ts'
import type { ProcessGroup } from '../launch/process-group.ts'
import { awakeMs } from '../node/os/clock.ts'
import type { DaemonOptions } from './cluster.ts'

/** OSDs use memstore, because temporary directories are often on file systems without direct I/O. */
const STORE = { kind: 'memstore', bytes: 1n << 30n } as const
const SILENT_SCREEN = { print: () => undefined, setStatus: () => undefined }

/** Starts the requested daemons and creates the pools; resolves when all are ready. Errors: a message that says what is not ready. */
export const bringUpRequestedDaemons = async (
  cluster: LocalCluster,
  group: ProcessGroup,
  {
    osds: osd,
    managers: mgr,
    metadataServers: mds,
    cephRoot,
    pools = [],
    rgw: wantsGateway = false,
  }: DaemonOptions,
): Promise<E.Either<string, unknown>> => {
  const rgw = wantsGateway || hasGateway(cluster)
  const counts = { osd, mgr, mds, rgw }
  const daemons = plannedDaemons(cluster, counts)
  if (E.isLeft(daemons)) return daemons
  const request = {
    daemons: counts,
    store: STORE,
    cephRoot: cephRoot === undefined || cephRoot === '' ? undefined : resolve(cephRoot),
  }
  const plan = await prepareDaemonPlan(request, cluster, daemons.right)
  if (E.isLeft(plan)) return plan
  if (plan.right === undefined) return createPools(cluster, pools)
  return bringUpDaemons(
    { cluster, group, screen: SILENT_SCREEN, startedMs: awakeMs() },
    { ...plan.right, pools },
  )()
}
