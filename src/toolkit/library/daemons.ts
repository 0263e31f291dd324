/** Chooses and starts the managers, OSDs, metadata servers and S3 gateway that `startCluster` is asked for. */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { resolve } from 'node:path'
import { parseSize } from '#ceph/config/parse-number.ts'
import { awakeMs } from '#io/os/clock.ts'
import { usesCephMon } from '../launch/ceph/ceph-monitor.ts'
import { chooseCeph } from '../launch/ceph/choose-ceph.ts'
import type { Launcher } from '../launch/control/launcher.ts'
import { completeStart } from '../launch/control/reset.ts'
import { bringUpDaemons } from '../launch/daemon/bring-up.ts'
import { type DaemonRequest, prepareDaemonPlan } from '../launch/daemon/daemon-plan.ts'
import { existingDaemons } from '../launch/daemon/local-daemons.ts'
import { chooseStore } from '../launch/daemon/osd-store.ts'
import { createPools } from '../launch/daemon/pools.ts'
import { previousGateway } from '../launch/gateway/gateway-client.ts'
import { gatewayProblem } from '../launch/gateway/gateway-options.ts'
import type { PreparedCluster } from '../launch/prepare-cluster.ts'
import type { Settings } from '../launch/setting/settings.ts'
import type { ClusterOptions } from './cluster-options.ts'

const SILENT_SCREEN = { print: () => undefined, setStatus: () => undefined }
const STORE_BYTES = { memstore: 1n << 30n, bluestore: 10n << 30n }
const STORES = Object.keys(STORE_BYTES)

/** Checks the options before the cluster's files are created. Errors: a message for the user. */
export const requestDaemons = async (
  directory: string,
  options: ClusterOptions,
  settings: Settings,
): Promise<E.Either<string, DaemonRequest>> => {
  const { cephRoot = '', rgw = false, release, folder } = options
  const { osdStore, osdSize } = options
  if (osdStore !== undefined && !STORES.includes(osdStore))
    return E.left(`osdStore ${osdStore}: expected ${STORES.join(' or ')}`)
  const bytes = osdSize === undefined ? E.right(undefined) : parseSize(String(osdSize))
  if (E.isLeft(bytes)) return E.left(`osdSize ${osdSize ?? ''}: ${bytes.left}`)
  const named = { kind: osdStore, bytes: bytes.right }
  const gateway = rgw === true ? {} : rgw || undefined
  const problem = gatewayProblem(gateway ?? {}, previousGateway({ directory })?.user)
  if (problem !== undefined) return E.left(problem)
  const { osds: osd, managers: mgr, metadataServers: mds } = options
  const daemons = { osd, mgr, mds, rgw: gateway !== undefined }
  const isCephMon = usesCephMon(
    directory,
    options.cephMon,
    settings,
    options.inProcess === true ? ['inProcess'] : [],
  )
  if (E.isLeft(isCephMon)) return isCephMon
  const choice = await chooseCeph({
    cephMon: isCephMon.right,
    ...{ directory, daemons, settings, simulation: options },
    hasPools: (options.pools ?? []).length > 0,
    store: named,
    release: release?.toString(),
    keyType: options.keyType,
    cephRoot: cephRoot === '' ? undefined : resolve(cephRoot),
  })
  if (E.isLeft(choice)) return choice
  const ceph = choice.right
  if (ceph.programs !== undefined && E.isLeft(ceph.programs)) return ceph.programs
  // Temporary directories are often on file systems without direct I/O. But memstore loses its objects unless it shuts down cleanly.
  const kind = folder === undefined ? 'memstore' : 'bluestore'
  const store = chooseStore(existingDaemons({ directory }), named, { kind, ...STORE_BYTES })
  return E.right({ daemons, ceph, gateway, store, cephMon: isCephMon.right ? ceph : undefined })
}

/**
 * Begins the work that needs no monitors. With a quorum, the returned function starts the requested daemons and creates the pools, and resolves
 * when all are ready. Its errors: a message that says what is not ready.
 */
export const prepareRequestedDaemons = (
  { files: cluster, firstCommands }: PreparedCluster,
  launcher: Launcher,
  request: DaemonRequest,
  pools: readonly string[],
): TE.TaskEither<string, unknown> => {
  const plan = prepareDaemonPlan(request, cluster)
  if (E.isLeft(plan)) return TE.fromEither(plan)
  const context = { launcher, screen: SILENT_SCREEN, startedMs: awakeMs() }
  const bringUp =
    plan.right === undefined
      ? () => createPools(cluster, pools)
      : bringUpDaemons(context, { ...plan.right, pools })
  return () => completeStart(launcher, firstCommands, bringUp, SILENT_SCREEN.print)
}
