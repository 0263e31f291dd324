/** Finds the quorum of a cluster on this machine, from the status of its monitors. */
import { setTimeout as sleep } from 'node:timers/promises'
import { awakeMs } from '#io/os/clock.ts'
import type { LocalMonitor } from '../launch/local-cluster.ts'
import { isIntactMember, queryMonitorStatus, type MonitorStatus } from '../launch/process/monitor-process.ts'

export interface Quorum {
  readonly leader: string
  /** Names of the members, ordered by rank. */
  readonly members: readonly string[]
  readonly electionEpoch: number
}

const POLL_MS = 10
/** Timeout of a status query: a monitor that was paused during the query does not reply. */
const STATUS_TIMEOUT_MS = 1000

/** The quorum of the last election, once all its members report it and are intact; undefined when there is none. */
export const queryQuorum = async (monitors: readonly LocalMonitor[]): Promise<Quorum | undefined> => {
  const replies = await Promise.all(monitors.map(statusWithTimeout))
  const inQuorum = replies.filter(isIntactMember)
  const electionEpoch = Math.max(...inQuorum.map((status) => status.election_epoch))
  const inLastElection = inQuorum.filter((status) => status.election_epoch === electionEpoch)
  const leader = inLastElection.find(({ state }) => state === 'leader')
  if (leader === undefined) return undefined
  const members = leader.quorum.flatMap(
    (rank) => inLastElection.find((status) => status.rank === rank)?.name ?? [],
  )
  return members.length === leader.quorum.length ? { leader: leader.name, members, electionEpoch } : undefined
}

const statusWithTimeout = (monitor: LocalMonitor): Promise<MonitorStatus | undefined> =>
  Promise.race([queryMonitorStatus(monitor), sleep(STATUS_TIMEOUT_MS, undefined, { ref: false })])

/** Polls `condition` until it is true; returns false after `timeoutMs`, or as soon as `shouldAbort` is true. */
export const pollUntil = async (
  condition: () => Promise<boolean>,
  timeoutMs: number,
  shouldAbort: () => boolean = () => false,
): Promise<boolean> => {
  const deadlineMs = awakeMs() + timeoutMs
  while (!shouldAbort() && awakeMs() < deadlineMs) {
    if (await condition()) return true
    await sleep(POLL_MS)
  }
  return false
}
