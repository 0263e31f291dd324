/**
 * Records the events since a monitor's start that MonitorState does not keep: its times without a quorum,
 * proposals and their latencies, cluster log lines, and refused logins.
 *
 * Limits: the newest PROPOSALS_MAX and LINES_MAX are kept.
 * Units:  ms since 1970 for timestamps; durations by a monotonic clock.
 */
import { lastItems } from '#base/ordered.ts'
import type { RefusalKind } from '#ceph/auth/refusal.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { CLOG, type LogEntry, type LogSummary } from '#ceph/codec/type/log-entry.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { instantOf } from '#monitor/core/steady-clock.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { levelLabelOf } from '#service/log/level.ts'
import type { LogLine } from './page-data.ts'
import type { Proposal } from './peer-report.ts'
import { PROPOSALS_MAX } from './proposals.ts'
import { QuorumGaps } from './quorum-gaps.ts'

const LINES_MAX = 100
/** The only log channel that is recorded. The audit channel reveals who ran which command, so it is left to the log file. */
const CHANNEL = 'cluster'

const GAP_TEXT = '… this monitor may have missed lines here; `ceph log last` has them'

/** One step of the monitor: its state before and after an event. */
export interface Step {
  readonly before: MonitorState
  readonly after: MonitorState
  readonly event: MonitorEvent
  /** When the step ended; the start time is in `event`. */
  readonly endedAwakeMs: number
}

interface ProposalInProgress {
  readonly sinceMs: number
  readonly bytes: number
  readonly queueMs: number | undefined
  readonly diskMs?: number
  readonly peersMs?: number
}

/** Appends new items to a list and keeps only the newest `max`. */
const appendBounded = <A>(retained: readonly A[], added: readonly A[], max: number): readonly A[] =>
  added.length === 0 ? retained : lastItems([...retained, ...added], max)

export class History {
  readonly gaps = new QuorumGaps()
  proposals: readonly Proposal[] = []
  lines: readonly LogLine[] = []
  readonly refusals = new Map<RefusalKind, number>()
  /** Proposals whose quorum ended before they were committed. */
  abandonedCount = 0
  private inProgress: ProposalInProgress | undefined

  /** Records a step. Returns the proposal that was committed in this step, if any. */
  follow(step: Step): Proposal | undefined {
    this.gaps.follow(step)
    if (step.before === step.after) return undefined
    const proposal = this.trackProposal(step)
    this.recordLogLines(step)
    this.countRefusedLogins(step)
    return proposal
  }

  private trackProposal(step: Step): Proposal | undefined {
    const { before, after, event } = step
    this.recordProgress(step)
    const hasCommitted = after.paxos.stored.lastCommitted > before.paxos.stored.lastCommitted
    const committedProposal = hasCommitted ? this.endProposal(step) : undefined
    if (hasCommitted) this.inProgress = undefined
    else if (before.quorum !== after.quorum && this.inProgress !== undefined) {
      this.inProgress = undefined
      this.abandonedCount += 1
    }
    const { proposal } = after
    if (proposal !== undefined && proposal !== before.proposal) {
      const arrivalsMs = proposal.afterCommit.flatMap((effect) =>
        'request' in effect && effect.request.receivedMs !== undefined ? [effect.request.receivedMs] : [],
      )
      const queueMs =
        arrivalsMs.length === 0
          ? undefined
          : instantOf(after.config, event).steadyMs - Math.min(...arrivalsMs)
      this.inProgress = { sinceMs: event.awakeMs, bytes: after.paxos.proposing?.value.length ?? 0, queueMs }
    }
    return committedProposal
  }

  private recordProgress({ before, event }: Step): void {
    const ms = event.awakeMs - (this.inProgress?.sinceMs ?? 0)
    if (event._tag === 'WriteDone' && this.inProgress !== undefined) {
      const then = before.writes[0]?.then
      if (then?.machine === 'paxos' && then.event._tag === 'BeginWritten')
        this.inProgress = { ...this.inProgress, diskMs: ms }
    }
    if (event._tag !== 'MessageReceived' || event.message._tag !== 'MMonPaxos') return
    const { op, values } = event.message
    if (op === PAXOS_OP.ACCEPT && this.inProgress !== undefined)
      this.inProgress = { ...this.inProgress, peersMs: ms }
    if (op === PAXOS_OP.BEGIN && before.phase === 'peon') {
      const bytes = [...values.values()].reduce((sum, { length }) => sum + length, 0)
      this.inProgress = { sinceMs: event.awakeMs, bytes, queueMs: undefined }
    }
  }

  private endProposal({ before, after, event, endedAwakeMs }: Step): Proposal | undefined {
    if (this.inProgress === undefined) return undefined
    const { sinceMs, bytes, queueMs, diskMs, peersMs } = this.inProgress
    const changedServices = SERVICE_ORDER.filter(
      (name) => after.services[name].lastCommitted > before.services[name].lastCommitted,
    )
    const proposal = {
      atMs: event.now,
      version: Number(after.paxos.stored.lastCommitted),
      services: [...(before.proposal?.services ?? changedServices)],
      bytes,
      queueMs,
      diskMs,
      peersMs,
      commitMs: event.awakeMs - sinceMs,
      applyMs: endedAwakeMs - event.awakeMs,
    }
    this.proposals = appendBounded(this.proposals, [proposal], PROPOSALS_MAX)
    return proposal
  }

  /** Records the lines that `ceph -w` shows, except for debug lines, of which the manager writes one every two seconds. */
  private recordLogLines({ before, after, event }: Step): void {
    const [old, { summary, fresh }] = [before.services.logm, after.services.logm]
    if (summary === old.summary) return
    const { entries, hasGap } = entriesSince(old.summary, summary, fresh)
    const lines = entries.filter(({ prio }) => prio !== CLOG.debug).map(toLogLine)
    const gap = { atMs: lines[0]?.atMs ?? event.now, who: '', level: '', text: GAP_TEXT }
    this.lines = appendBounded(this.lines, hasGap ? [gap, ...lines] : lines, LINES_MAX)
  }

  /** Accumulates the counts of refused logins, which the monitor's state resets every minute. */
  private countRefusedLogins({ before, after }: Step): void {
    const { refusalLog } = after
    if (refusalLog === before.refusalLog) return
    const isSameInterval = refusalLog.sinceMs === before.refusalLog.sinceMs
    for (const [kind, count] of refusalLog.counts) {
      const increase = count - (isSameInterval ? (before.refusalLog.counts.get(kind) ?? 0) : 0)
      if (increase > 0) this.refusals.set(kind, (this.refusals.get(kind) ?? 0) + increase)
    }
  }
}

/**
 * The entries of the channel between two summaries. A monitor that catches up jumps to the newest full summary, so `fresh` lacks the
 * entries before that. Up to release 16 the summary has the last of them; later ones only count them.
 */
const entriesSince = (
  old: LogSummary,
  summary: LogSummary,
  fresh: readonly LogEntry[],
): { readonly entries: readonly LogEntry[]; readonly hasGap: boolean } => {
  const entries = fresh.filter(({ channel }) => channel === CHANNEL || channel === '')
  const countOf = ({ index }: LogSummary): bigint => index?.bounds.get(CHANNEL)?.end ?? 0n
  if (summary.index !== undefined)
    return { entries, hasGap: countOf(summary) - countOf(old) > entries.length }
  if (summary.seq - old.seq <= fresh.length) return { entries, hasGap: false }
  const tail = summary.tailByChannel.get(CHANNEL) ?? []
  const retained = tail.filter(([seq]) => seq > old.seq).map(([, entry]) => entry)
  return {
    entries: retained.length < entries.length ? entries : retained,
    hasGap: retained.length > 0 && retained.length === tail.length && old.seq > 0n,
  }
}

const toLogLine = ({ stamp, name, prio, msg }: LogEntry): LogLine => ({
  atMs: msOfUtime(stamp),
  who: printEntityName(name),
  level: levelLabelOf(prio),
  text: msg,
})
