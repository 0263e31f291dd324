/** `monclave status`: the monitors of a local cluster and, while it runs, its daemons, faults, pools and addresses. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { decodeJson, decodeJsonReply } from '#base/decode-json.ts'
import { printable } from '#base/text.ts'
import { LIST_CUT_OFF } from '#daemon/net/cut-off.ts'
import { pageUrl } from '#daemon/watch/access.ts'
import { describeSilence, queryAdminSocket } from '#io/admin/client.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { readinessProblem } from '#toolkit/launch/control/launcher-socket.ts'
import { mapFaults } from '#toolkit/launch/control/map-faults.ts'
import { daemonState } from '#toolkit/launch/daemon/daemon-control.ts'
import { existingDaemons } from '#toolkit/launch/daemon/local-daemons.ts'
import { askDaemon, OsdDump } from '#toolkit/launch/daemon/osd-dump.ts'
import { slownessOf } from '#toolkit/launch/daemon/osd-faults.ts'
import type { LocalCluster, LocalMonitor } from '#toolkit/launch/local-cluster.ts'
import { queryMonitorStatus } from '#toolkit/launch/process/monitor-process.ts'
import { readPlan } from '#toolkit/simulation/plan.ts'
import type { LaunchedCluster } from './cluster-directory.ts'

const TIMEOUT_S = 5
const TIMEOUT_MS = 1000 * TIMEOUT_S

/** Those that the states of the daemons do not show. `osds` are the OSDs that reply. */
const faultsOf = async (
  cluster: LaunchedCluster,
  monitors: readonly LocalMonitor[],
  osds: readonly string[],
  dump: OsdDump | undefined,
): Promise<readonly string[]> => {
  const partitions = monitors.map(async ({ name }) => {
    const peers =
      decodeJson(t.array(t.string), await askDaemon(cluster, `mon.${name}`, { prefix: LIST_CUT_OFF })) ?? []
    return peers.length === 0 ? [] : [`mon.${name} is cut off from ${peers.join(', ')}`]
  })
  const delays = osds.map(async (name) => {
    const seconds = await slownessOf(cluster, name)
    return seconds > 0 ? [`${name} is slow, by ${seconds} s`] : []
  })
  const plan = readPlan(cluster.directory)
  const stopped = E.isRight(plan) ? plan.right.osds.filter(({ isStopped }) => isStopped).length : 0
  const inMap = dump === undefined ? E.right([]) : await mapFaults(cluster, dump)
  return [
    ...(await Promise.all([...partitions, ...delays])).flat(),
    ...(stopped > 0 ? [`${stopped} of the simulated OSDs ${stopped === 1 ? 'is' : 'are'} stopped`] : []),
    ...(E.isLeft(inMap) ? [inMap.left] : inMap.right.map(({ text }) => text)),
  ]
}

const table = (cells: readonly (readonly string[])[]): readonly string[] => {
  const rows = cells.map((row) => row.map((text) => printable([text])))
  const widths = (rows[0] ?? []).map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)))
  const lines = rows.map((row) => row.map((text, i) => text.padEnd(widths[i] ?? 0)).join('  '))
  return rows.length === 0 ? [] : ['', ...lines.map((line) => line.trimEnd())]
}

const pageRows = async ({ name, adminSocket }: LocalMonitor) => {
  const option = async (key: string): Promise<string> => {
    const reply = await queryAdminSocket(adminSocket, { prefix: 'config get', var: key, format: 'json' })()
    return decodeJsonReply(t.record(t.string, t.string), reply)?.[key] ?? ''
  }
  const [address, token] = await Promise.all([
    option('monclave_metrics_addr'),
    option('monclave_metrics_token'),
  ])
  return address === '' ? [] : [[`status page of mon.${name}`, pageUrl(address, token)]]
}

/** Why a daemon is not worth asking. A paused one would leave its admin socket without a reply. */
const silenceOf = (cluster: LaunchedCluster | undefined, name: string): string | undefined =>
  ({ running: undefined, paused: 'paused', stopped: 'not running' })[cluster?.daemons[name] ?? 'running']

const describeRest = async (
  cluster: LaunchedCluster,
  replying: readonly LocalMonitor[],
  hasQuorum: boolean,
): Promise<readonly string[]> => {
  const ask = async <A>(codec: t.Decoder<unknown, A>, ...words: readonly string[]) => {
    const options = { format: 'json', connectTimeoutS: TIMEOUT_S }
    return hasQuorum
      ? decodeJsonReply(codec, await runQuorumCommand(cluster.directory, words, options))
      : undefined
  }
  const url = cluster.gateway?.url
  const names = [...existingDaemons(cluster).map(({ name }) => name), 'rgw'].filter(
    (name) => name in cluster.daemons,
  )
  const stateOf = async (name: string): Promise<string> =>
    silenceOf(cluster, name) ?? (await daemonState(cluster, name, TIMEOUT_MS)) ?? 'does not reply'
  const [dump, services = {}, states, pages] = await Promise.all([
    ask(OsdDump, 'osd', 'dump'),
    ask(t.record(t.string, t.string), 'mgr', 'services'),
    Promise.all(names.map(stateOf)),
    Promise.all(replying.map(pageRows)),
  ])
  const daemonRows = names.map((name, i) => {
    const osd = dump?.osds.find(({ osd: id }) => name === `osd.${id}`)
    const inMap = osd && `osdmap: ${osd.up === 1 ? 'up' : 'down'}, ${osd.in === 1 ? 'in' : 'out'}`
    return [name, states[i] ?? '', osd?.public_addr.replace(/\/\d+$/, '') ?? '', inMap ?? '']
  })
  const poolRows = (dump?.pools ?? []).map((pool) => [
    `pool ${pool.pool_name}`,
    `${pool.erasure_code_profile === '' ? 'replicated' : 'erasure'}, size ${pool.size}`,
    `${pool.pg_num} ${pool.pg_num === 1 ? 'PG' : 'PGs'}`,
    Object.keys(pool.application_metadata).join(', '),
  ])
  const addresses = [
    ...(url === undefined ? [] : [['S3', url]]),
    ...Object.entries(services),
    ...pages.flat(),
  ]
  const osds = names.filter((name, i) => name.startsWith('osd.') && states[i] === 'active')
  const faultRows = (await faultsOf(cluster, replying, osds, dump)).map((text) => ['fault', text])
  return [daemonRows, faultRows, poolRows, [...addresses, ['CEPH_CONF', cluster.conf]]].flatMap(table)
}

/** Without a launcher, only the monitors are shown, which may have been started by hand. Returns 0 if there is a quorum, and the cluster is ready. */
export const showStatus = async (
  { monitors }: LocalCluster,
  launched: LaunchedCluster | undefined,
  write: (text: string) => void,
): Promise<number> => {
  const isPaused = (name: string): boolean => launched?.daemons[`mon.${name}`] === 'paused'
  const statuses = await Promise.all(
    monitors.map(async (monitor) =>
      isPaused(monitor.name) ? undefined : queryMonitorStatus(monitor, TIMEOUT_MS),
    ),
  )
  for (const [i, { name, port, adminSocket }] of monitors.entries()) {
    const monStatus = statuses[i]
    const state =
      monStatus === undefined
        ? isPaused(name)
          ? 'paused'
          : await describeSilence(adminSocket)
        : `${monStatus.state.padEnd(13)} ${monStatus.quorum.length} of ${monitors.length} in quorum`
    write(`mon.${name}  127.0.0.1:${port}  ${state}`)
  }
  for (const message of new Set(statuses.flatMap((monStatus) => monStatus?.quorum_blocked?.message ?? [])))
    write(`\n${message}`)
  const hasQuorum = statuses.some((monStatus) => (monStatus?.quorum.length ?? 0) > monitors.length / 2)
  const replying = monitors.filter((_, i) => statuses[i] !== undefined)
  const problem = launched && readinessProblem(launched)
  if (problem !== undefined) write(`\n${problem}`)
  else if (launched && replying.length > 0)
    write((await describeRest(launched, replying, hasQuorum)).join('\n'))
  return hasQuorum && problem === undefined ? 0 : 1
}
