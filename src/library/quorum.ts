/** Finds the quorum of a cluster on this machine, from the status of its monitors. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { LocalMonitor } from '../launch/local-cluster.ts'
import { statusOf, type MonitorStatus } from '../launch/monitor-process.ts'
import { awakeMs } from '../node/os/clock.ts'

export interface Quorum {
  readonly leader: string
  /** Names of the members, ordered by rank. */
  readonly members: readonly string[]
  readonly electionEpoch: number
}

const POLL_MS = 10
/** Timeout of a status query: a monitor that was paused during the query does not reply. */
const ANSWER_MS = 1000
const AT_WORK: readonly string[] = ['leader', 'peon']

/** The quorum of the last election, once all its members report it; undefined when there is none. */
export const quorumOf = async (monitors: readonly LocalMonitor[]): Promise<Quorum | undefined> => {
  const answers = await Promise.all(monitors.map(answerOf))
  const atWork = answers.filter(
    (status): status is MonitorStatus => status !== undefined && AT_WORK.includes(status.state),
  )
  const electionEpoch = Math.max(...atWork.map((status) => status.election_epoch))
  const agreed = atWork.filter((status) => status.election_epoch === electionEpoch)
  const leader = agreed.find(({ state }) => state === 'leader')
  if (leader === undefined) return undefined
  const members = leader.quorum.flatMap((rank) => agreed.find((status) => status.rank === rank)?.name ?? [])
  return members.length === leader.quorum.length ? { leader: leader.name, members, electionEpoch } : undefined
}

const answerOf = (monitor: LocalMonitor): Promise<MonitorStatus | undefined> =>
  Promise.race([statusOf(monitor), sleep(ANSWER_MS, undefined, { ref: false })])

/** Polls `isSo` until it is true; returns false after `timeoutMs`, or as soon as `isHopeless` is true. */
export const comesTrue = async (
  isSo: () => Promise<boolean>,
  timeoutMs: number,
  isHopeless: () => boolean = () => false,
): Promise<boolean> => {
  const end = awakeMs() + timeoutMs
  while (!isHopeless() && awakeMs() < end) {
    if (await isSo()) return true
    await sleep(POLL_MS)
  }
  return false
}
