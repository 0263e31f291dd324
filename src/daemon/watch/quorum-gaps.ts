/**
 * Records the times in which this monitor was without its quorum: from when it last heard it, until it was in one again. They are this
 * monitor's own observations, and say nothing about the cluster: the others may have had a quorum meanwhile.
 *
 * Limits: the newest GAPS_MAX are kept.
 */
import { lastItems } from '#base/ordered.ts'
import { rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { linkTo } from '#monitor/detection/peer/access.ts'
import type { QuorumGap } from './page-data.ts'

const GAPS_MAX = 20
/** How often `noteRunning` must be called. */
export const RUNNING_NOTE_MS = 1000
/** A process that has not run for this long has hung. */
const HANG_MS = 2 * RUNNING_NOTE_MS
/** For this long after a hang, messages may be those that have waited in the sockets, and so say nothing about the quorum. */
const WAKING_MS = 2000

type Instant = Pick<MonitorEvent, 'now' | 'awakeMs'>

interface Change {
  readonly before: MonitorState
  readonly after: MonitorState
  readonly event: MonitorEvent
}

/** The members whom this monitor must hear: a leader's peons, a peon's leader, or itself if it is alone. */
const ranksToHear = ({ quorum: { ranks, leader }, rank }: MonitorState): readonly number[] => {
  if (ranks.length <= 1) return ranks
  return leader === rank ? ranks.filter((member) => member !== rank) : [leader]
}

const senderOf = ({ monmap, monConnections }: MonitorState, connection: number): number =>
  rankOfAddrs(monmap, monConnections.get(connection)?.addrs ?? [])

/** Whether a step has brought a Paxos message or a heartbeat that `rank` has sent as a member of this monitor's quorum. */
const isHeard = ({ before, after, event }: Change, rank: number): boolean => {
  if (event._tag !== 'MessageReceived') return false
  const { message, connection } = event
  if (message._tag === 'MMonPaxos')
    return message.epoch === after.quorum.epoch && senderOf(after, connection) === rank
  if (message._tag !== 'MMonPing') return false
  const { heartbeat } = linkTo(after, rank)
  return (
    heartbeat !== linkTo(before, rank).heartbeat &&
    heartbeat?.report.quorumEpoch === after.quorum.epoch &&
    heartbeat.report.quorum.length > 0
  )
}

const whyLeft = ({ before, after, event }: Change): string =>
  event._tag === 'MessageReceived' && event.message._tag === 'MMonElection'
    ? `mon.${before.monmap.ranks[senderOf(before, event.connection)] ?? '?'} called an election`
    : after.bootstrapReason

export class QuorumGaps {
  /** Oldest first. */
  list: readonly QuorumGap[] = []
  /** When each of the `ranksToHear` of the last quorum was last heard; empty before the first quorum. */
  private heard = new Map<number, Instant>()
  /** Why this monitor has left its last quorum. */
  private why: string | undefined
  private ranMs: number | undefined
  /** The last hang in this quorum, until the quorum is heard again. */
  private hang: { readonly lastHeard: Instant | undefined; readonly end: Instant } | undefined

  /** The time since which this monitor has not heard all of its quorum; undefined if it has not been in one since its start. */
  get lastHeard(): Instant | undefined {
    return [...this.heard.values()].sort((a, b) => a.awakeMs - b.awakeMs)[0]
  }

  /** Whether the monitor has hung and not heard its quorum since, which may have ended without its knowledge. */
  isWaking(awakeMs: number): boolean {
    return this.hang !== undefined || awakeMs - (this.ranMs ?? awakeMs) > HANG_MS
  }

  /** Notes that the process runs. Hangs are noticed only from the first call on. */
  noteRunning(state: MonitorState, { now, awakeMs }: Instant): void {
    if (awakeMs - (this.ranMs ?? awakeMs) > HANG_MS)
      this.hang = { lastHeard: this.hang?.lastHeard ?? this.lastHeard, end: { now, awakeMs } }
    this.ranMs = awakeMs
    if (state.quorum.ranks.length === 1) this.hear(state, state.rank, { now, awakeMs })
  }

  follow(change: Change): void {
    const { before, after, event } = change
    if (this.ranMs !== undefined) this.noteRunning(before, event)
    if (before.quorum !== after.quorum) this.changeQuorum(change)
    else if (
      event._tag === 'MessageReceived' &&
      event.awakeMs - (this.hang?.end.awakeMs ?? -Infinity) >= WAKING_MS
    )
      for (const rank of this.heard.keys())
        if (after.quorum.ranks.length > 1 && isHeard(change, rank)) this.hear(after, rank, event)
  }

  private hear(state: MonitorState, rank: number, { now, awakeMs }: Instant): void {
    this.heard.set(rank, { now, awakeMs })
    const { hang } = this
    if (hang === undefined || (this.lastHeard?.awakeMs ?? 0) < hang.end.awakeMs) return
    // The quorum has outlasted the hang.
    this.add(state, hang.lastHeard, hang.end, `mon.${state.config.name} has hung`)
  }

  private changeQuorum(change: Change): void {
    const { before, after } = change
    const { name } = after.config
    const instant = { now: change.event.now, awakeMs: change.event.awakeMs }
    if (before.quorum.ranks.length > 0)
      this.why = this.hang === undefined ? whyLeft(change) : `mon.${name} has hung`
    if (after.quorum.ranks.length === 0) return
    this.add(after, this.lastHeard, instant, this.why ?? `mon.${name} has started`)
    this.heard = new Map(ranksToHear(after).map((rank) => [rank, instant]))
  }

  private add({ quorum, monmap }: MonitorState, from: Instant | undefined, to: Instant, why: string): void {
    const nameOf = (rank: number): string => monmap.ranks[rank] ?? `rank ${rank}`
    const gap = {
      lastHeard: from === undefined ? null : { atMs: from.now, gapMs: to.awakeMs - from.awakeMs },
      againMs: to.now,
      leader: nameOf(quorum.leader),
      members: quorum.ranks.map(nameOf),
      why,
    }
    this.list = lastItems([...this.list, gap], GAPS_MAX)
    this.hang = undefined
  }
}
