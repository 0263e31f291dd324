/**
 * The startup progress of a cluster with daemons. The monitors' data may date from before the cluster was last stopped, so each
 * daemon is queried directly, at its admin socket, and the manager is queried for the PGs.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { decodeJson, decodeJsonReply } from '#base/decode-json.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import type { SimulationStatus } from '#toolkit/simulation/contract.ts'
import type { DaemonKind, LocalDaemon } from './local-daemons.ts'

export interface ClusterState {
  /** The number of ready daemons of each kind: OSDs that are active and in, and active or standby managers and MDSs. */
  readonly ready: Readonly<Record<DaemonKind, number>>
  readonly hasFileSystem: boolean
  /** Numbers of PGs: all, the active+clean ones, and those whose state is not `unknown`; undefined until a manager has PG statistics. */
  readonly pgs: { readonly total: number; readonly clean: number; readonly reported: number } | undefined
  /** The health status, followed by the summaries of the health checks. */
  readonly health: string
  /** True if no health check is raised other than muted ones and AUTH_INSECURE_*, which waiting would not clear. */
  readonly isSettled: boolean
}

/** A condition to wait for. */
export interface StartupStep {
  /** The label of what is counted, such as `OSDs up and in`. */
  readonly what: string
  readonly count: number
  /** The count at which the step is done; 0 while that count is unknown. */
  readonly wanted: number
}

const CLEAN = 'active+clean'
const MANAGER_TIMEOUT_S = 5

const Health = t.type({
  status: t.string,
  checks: t.record(t.string, t.type({ summary: t.type({ message: t.string }), muted: t.boolean })),
})
const Status = t.type({
  health: Health,
  mgrmap: t.type({ available: t.boolean, num_standbys: t.number }),
  osdmap: t.type({ num_in_osds: t.number }),
  pgmap: t.partial({ pgs_by_state: t.array(t.type({ state_name: t.string, count: t.number })) }),
})
const PgStat = t.type({
  pg_ready: t.boolean,
  pg_summary: t.type({
    num_pgs: t.number,
    num_pg_by_state: t.array(t.type({ name: t.string, num: t.number })),
  }),
})
const DaemonStatus = t.type({ state: t.string })

/** Queries monitors and daemons; returns undefined while there is no quorum. */
export const queryClusterState = async (
  directory: string,
  daemons: readonly LocalDaemon[],
): Promise<ClusterState | undefined> => {
  const [output, states] = await Promise.all([
    runQuorumCommand(directory, ['status'], { format: 'json' }),
    Promise.all(daemons.map(({ name, adminSocket }) => queryDaemonState(name, adminSocket))),
  ])
  const status = decodeJsonReply(Status, output)
  if (status === undefined) return undefined
  const countInState = (kind: DaemonKind, isReady: (state: string) => boolean): number =>
    daemons.filter((daemon, i) => daemon.kind === kind && isReady(states[i] ?? '')).length
  const isActive = (state: string): boolean => state === 'active'
  const hasManager = status.mgrmap.available && countInState('mgr', isActive) > 0
  return {
    ready: {
      mgr: hasManager ? 1 + status.mgrmap.num_standbys : 0,
      osd: Math.min(countInState('osd', isActive), status.osdmap.num_in_osds),
      mds: countInState('mds', (state) => state === 'up:active' || state.startsWith('up:standby')),
    },
    hasFileSystem: countInState('mds', (state) => state === 'up:active') > 0,
    pgs: hasManager ? await queryPgCounts(directory, status.pgmap) : undefined,
    health: formatHealth(status.health),
    isSettled: Object.entries(status.health.checks).every(
      ([code, { muted }]) => muted || code.startsWith('AUTH_INSECURE_'),
    ),
  }
}

// The monitors' copy of the statistics may come from the previous manager. It must agree nevertheless, because `ceph status` shows it.
const queryPgCounts = async (
  directory: string,
  { pgs_by_state: copy = [] }: t.TypeOf<typeof Status>['pgmap'],
): Promise<ClusterState['pgs']> => {
  const options = { format: 'json', connectTimeoutS: MANAGER_TIMEOUT_S }
  const output = await runQuorumCommand(directory, ['pg', 'stat'], options)
  const stat = decodeJsonReply(PgStat, output)
  if (stat?.pg_ready !== true) return undefined
  const { num_pgs: total, num_pg_by_state: states } = stat.pg_summary
  const countOf = (state: string): number => states.find(({ name }) => name === state)?.num ?? 0
  const copied = (counts: (state: string) => boolean): number =>
    copy.reduce((sum, { state_name: state, count }) => sum + (counts(state) ? count : 0), 0)
  return {
    total,
    clean: Math.min(
      countOf(CLEAN),
      copied((state) => state === CLEAN),
    ),
    reported: Math.min(
      total - countOf('unknown'),
      copied((state) => state !== 'unknown'),
    ),
  }
}

const formatHealth = ({ status, checks }: t.TypeOf<typeof Health>): string => {
  const messages = Object.values(checks).flatMap(({ summary, muted }) => (muted ? [] : summary.message))
  return messages.length === 0 ? status : `${status}: ${messages.join('; ')}`
}

/** The state that a daemon reports. Only the active manager has the command `mgr_status`. */
export const queryDaemonState = async (
  name: string,
  adminSocket: string,
  timeoutMs?: number,
): Promise<string | undefined> => {
  const [kind] = name.split('.')
  const prefix = kind === 'mgr' ? 'help' : kind === 'mon' ? 'mon_status' : 'status'
  const reply = await queryAdminSocket(adminSocket, { prefix, format: 'json' }, timeoutMs)()
  if (E.isLeft(reply)) return undefined
  const text = reply.right.toString()
  if (kind === 'mgr') return text.includes('mgr_status') ? 'active' : 'standby'
  return decodeJson(DaemonStatus, text)?.state
}

/** The steps that a cluster with `counts` daemons waits for, in the order in which they usually complete. */
export const stepsOf = (state: ClusterState, counts: ClusterState['ready']): readonly StartupStep[] => {
  const { ready, hasFileSystem, pgs } = state
  const steps = [
    { what: 'managers', count: ready.mgr, wanted: counts.mgr },
    { what: 'OSDs up and in', count: ready.osd, wanted: counts.osd },
    { what: 'metadata servers', count: ready.mds, wanted: counts.mds },
    { what: 'file systems active', count: hasFileSystem ? 1 : 0, wanted: Math.min(counts.mds, 1) },
  ].filter(({ wanted }) => wanted > 0)
  // Only a manager has the states of PGs. Without this step, client requests simply wait until their PGs are active.
  if (counts.osd === 0 || counts.mgr === 0) return steps
  return [...steps, { what: `PGs ${CLEAN}`, count: pgs?.clean ?? 0, wanted: pgs?.total ?? 0 }]
}

/**
 * Returns the steps that a simulated cluster waits for. A simulation may have been stopped in any state of health, so it counts as ready
 * once its PGs have been reported to the manager.
 */
export const simulationSteps = (
  { ready, pgs }: ClusterState,
  managers: number,
  simulation: SimulationStatus | undefined,
): readonly StartupStep[] => [
  { what: 'managers', count: ready.mgr, wanted: managers },
  ...(simulation?.running === 0
    ? []
    : [{ what: 'simulated OSDs up', count: simulation?.up ?? 0, wanted: simulation?.running ?? 0 }]),
  ...(simulation?.servedPgs === 0
    ? []
    : [{ what: 'PGs reported', count: pgs?.reported ?? 0, wanted: simulation?.servedPgs ?? 0 }]),
]

export const isStepComplete = ({ count, wanted }: StartupStep): boolean => wanted > 0 && count >= wanted

export const describeStep = ({ what, count, wanted }: StartupStep): string =>
  `${count} of ${wanted === 0 ? '?' : wanted} ${what}`
