/**
 * Converts the entries of one Ceph monitor's log to steps of the two state machines, the election and Paxos.
 *
 * Ceph's handlers run under one lock, so their log lines are not interleaved, with two exceptions: a message is logged as received
 * before its handler waits for the lock, and an election handler waits for a commit in progress to finish. So each state machine
 * has one open step, which collects log lines until its next step begins. If the awaited commit changes the monmap, the monitor
 * bootstraps, but the handler then continues its election, so that bootstrap does not count as a step.
 *
 * Ceph writes its log in a separate thread, so a killed process loses its last lines. The steps that are open at that point are
 * dropped, and a `LogEnd` step marks that any steps may have followed.
 *
 * Source: ceph src/mon/Monitor.cc ms_dispatch, wait_for_paxos_write, win_election, lose_election; Elector.cc; ElectionLogic.cc.
 */
import {
  parseEndpoints,
  isProcessStart,
  parseLeaseExpiry,
  parseMicroseconds,
  type Entry,
  type EntryOf,
} from './entry.ts'
import { actionOpenedBy, recordStateBefore, recordPaxosLine } from './paxos-line.ts'
import { LoggedStep, parseRankSet } from './step.ts'
import { parseMonmapSize, type LoggedQuorum, type Survey } from './survey.ts'

type Machine = LoggedStep['machine']

const RECEIVE_ACTIONS: Readonly<Record<string, string>> = {
  propose: 'ReceivePropose',
  ack: 'ReceiveAck',
  victory: 'ReceiveVictory',
}
const ELECTION_START_PREFIX = 'start -- '
const ELECTION_RESULT_PATTERN =
  /^(?:win_election epoch (\d+) quorum|lose_election, epoch (\d+) leader is mon(\d+) quorum is) ([\d,]+)/

export class Converter {
  /** The numbers of steps and messages that were not converted, by reason. */
  readonly leftOut = { outside: 0, cutOff: 0, unhandled: 0 }
  private readonly survey: Survey
  private readonly quorum: LoggedQuorum
  private count = 0
  private last: Entry | undefined
  /** Whether the converter has reached a line from which the monitor's state can be tracked. */
  private isTracked = false
  /** The steps that `drain` has not returned yet, in the order of their first lines. */
  private steps: LoggedStep[] = []
  private readonly open = new Map<Machine, LoggedStep>()
  private received: EntryOf<'Received'> | undefined
  /** The latest epoch that the election's open step has logged, and the entry that shows it. */
  private epochBump: { readonly epoch: number; readonly entry: Entry } | undefined
  /** The version up to which the next proposal trims; it becomes the first committed version. */
  private trim: string | undefined
  private isWriting = false
  /** Whether the election's open step is waiting for a commit to finish. */
  private isWaiting = false

  constructor(survey: Survey, quorum: LoggedQuorum) {
    this.survey = survey
    this.quorum = quorum
  }

  take(entry: Entry): void {
    const at = this.count++
    const isInside = at >= (this.survey.detailedBeginIndex ?? Infinity) && at <= this.survey.end()
    // Received messages are stored even before tracking starts: a peon's first step needs the message on the preceding line.
    if (isInside && entry._tag === 'Received') this.receive(entry)
    this.isTracked ||= isInside && this.isTrackingStart(entry)
    if (!isInside || !this.isTracked) {
      if (entry._tag === 'Received' && entry.message !== undefined) this.leftOut.outside++
      return
    }
    this.last = entry
    if ('rank' in entry && entry.rank >= 0 && entry.rank !== this.survey.rank) this.addMonmapChange(entry)
    if (entry._tag === 'Sent') this.send(entry)
    else if (entry._tag === 'Paxos') this.takePaxosEntry(entry)
    else if (entry._tag === 'Election') this.takeElectionEntry(entry)
    else if (entry._tag === 'Monitor') this.takeMonitorEntry(entry)
  }

  /** Drops the open steps and adds the final `LogEnd` step. Must be called after the last entry of the log. */
  end(): void {
    if (this.last !== undefined) this.endProcess(this.last).args['isLast'] = true
  }

  /** Removes and returns the steps that are complete. */
  drain(): readonly LoggedStep[] {
    const open = this.steps.findIndex((step) => this.open.get(step.machine) === step)
    return this.steps.splice(0, open < 0 ? this.steps.length : open)
  }

  private isTrackingStart(entry: Entry): boolean {
    const { end = Infinity, loggedAt = 0 } = this.quorum.commonLease ?? {}
    if (entry._tag === 'Paxos' && (parseLeaseExpiry(entry) ?? 0) >= end) return true
    const begins =
      entry._tag === 'Paxos'
        ? isProcessStart(entry)
        : entry._tag === 'Election' && entry.text.startsWith(ELECTION_START_PREFIX)
    return begins && parseMicroseconds(entry.time) >= loggedAt
  }

  private add(machine: Machine, action: string, entry: Entry): LoggedStep {
    const step = new LoggedStep(this.survey.name ?? '', machine, action, entry)
    this.steps.push(step)
    return step
  }

  private begin(machine: Machine, action: string, entry: Entry): LoggedStep {
    if (machine === 'election' || action.startsWith('Handle')) this.closeElection()
    const step = this.add(machine, action, entry)
    this.open.set(machine, step)
    const { received } = this
    if (/^(?:Handle|Receive)/.test(action) && received?.message?.machine === machine) {
      step.record('args', { from: received.from, ...received.message.fields }, received.place)
      this.received = undefined
    }
    return step
  }

  private closeElection(): void {
    const { epochBump } = this
    if (epochBump !== undefined)
      this.open.get('election')?.record('after', { epoch: epochBump.epoch }, epochBump.entry.place)
    this.epochBump = undefined
    this.open.delete('election')
  }

  private discard(machine: Machine): void {
    this.steps = this.steps.filter((step) => step !== this.open.get(machine))
    this.open.delete(machine)
  }

  private endProcess(entry: Entry): LoggedStep {
    this.leftOut.cutOff += this.open.size
    this.discard('paxos')
    this.discard('election')
    this.received = this.epochBump = this.trim = undefined
    this.isWriting = this.isWaiting = false
    return this.add('paxos', 'LogEnd', entry)
  }

  private addMonmapChange(entry: Entry): void {
    if (this.steps.at(-1)?.action !== 'MonmapChanged') this.add('paxos', 'MonmapChanged', entry)
  }

  private receive(entry: EntryOf<'Received'>): void {
    if (this.isTracked && this.received?.message !== undefined) this.leftOut.unhandled++
    this.received = entry
    if (this.open.get('election')?.entry.thread === entry.thread) this.closeElection()
  }

  private send(entry: EntryOf<'Sent'>): void {
    const { message, place, to, isSendToLine } = entry
    const [rank] = parseEndpoints(to).flatMap((endpoint) => this.quorum.ranks.get(endpoint) ?? [])
    const fields = rank === undefined ? message.fields : { ...message.fields, to: rank }
    const step = this.open.get(message.machine) ?? this.begin(message.machine, 'Unexplained', entry)
    if (isSendToLine) step.announce(fields, place)
    else step.send(fields, place)
  }

  private takePaxosEntry(entry: EntryOf<'Paxos'>): void {
    const { text } = entry
    const action = this.paxosAction(entry)
    if (action === 'ProcessStart') this.endProcess(entry)
    if (action !== undefined) {
      const step = this.begin('paxos', action, entry)
      if (action === 'Propose' && this.trim !== undefined) step.args['trim'] = this.trim
      if (action === 'Propose' || action === 'Restart') this.trim = undefined
      if (action === 'CommitWritten') this.isWriting = false
      else if (!text.startsWith('init ')) recordStateBefore(step, entry)
    }
    const step = this.open.get('paxos')
    if (step !== undefined) recordPaxosLine(step, entry)
    // An `init` step consists of one line, so it is closed at once and cannot be cut off by the end of the log.
    if (action !== undefined && text.startsWith('init ')) this.open.delete('paxos')
    if (text.startsWith('commit_start ')) this.isWriting = true
    if (text.startsWith('trim to ')) this.trim = /\d+/.exec(text)?.[0]
  }

  private paxosAction(entry: EntryOf<'Paxos'>): string | undefined {
    const { text, state } = entry
    if (text.startsWith('init last_pn')) return isProcessStart(entry) ? 'ProcessStart' : 'StoreReplaced'
    // At debug level 10, no log line marks the start of the CommitWritten step, so it is inferred from the lines that follow.
    if (this.isWriting && text.startsWith('sending commit')) return 'CommitWritten'
    if (this.isWriting && state === 'refresh' && !text.startsWith('commit_proposal')) return 'CommitWritten'
    if (this.isWriting && text.startsWith('commit_proposal')) {
      this.begin('paxos', 'CommitWritten', entry)
      this.isWriting = false
    }
    if (!text.startsWith('extend_lease ')) return actionOpenedBy(text)
    const open = this.open.get('paxos')
    return open?.action === 'RefreshDone' && open.args['leaseEnd'] === undefined
      ? undefined
      : 'LeaseRenewTimeout'
  }

  /** The election's open step, if it runs in the entry's thread and has not set the monitor's mode yet. */
  private undecidedElectionStep({ thread }: Entry): LoggedStep | undefined {
    const step = this.open.get('election')
    return step?.entry.thread === thread && step.after['mode'] === undefined ? step : undefined
  }

  private takeElectionEntry(entry: EntryOf<'Election'>): void {
    const { text, place, epoch } = entry
    const [, kind = '', from] = /^handle_(propose|ack|victory) from mon\.(\d+)/.exec(text) ?? []
    const action = RECEIVE_ACTIONS[kind] ?? (text === 'election period ended' ? 'ElectionTimeout' : undefined)
    if (action !== undefined) {
      const step = this.begin('election', action, entry)
      step.record('before', { epoch }, place)
      if (from !== undefined) step.record('args', { kind, from: Number(from) }, place)
      this.epochBump = { epoch, entry }
    } else if (text.startsWith(ELECTION_START_PREFIX))
      (this.undecidedElectionStep(entry) ?? this.begin('election', 'StartElection', entry)).record(
        'after',
        { mode: 'candidate' },
        place,
      )
    else if (/^ignoring (?:propose|ack) from mon/.test(text)) {
      this.discard('election')
      this.leftOut.unhandled++
    } else this.takeElectionDetail(entry)
  }

  private takeElectionDetail(entry: EntryOf<'Election'>): void {
    const { text, place } = entry
    const step = this.open.get('election')
    const [, what, value = ''] =
      /^(bump_epoch ?\d* to |init, last seen epoch |init, first boot, initializing epoch at |defer to |I win! acked_me=)([\d,]*\d)/.exec(
        text,
      ) ?? []
    if (what === undefined || step === undefined) return
    if (what.startsWith('bump')) this.epochBump = { epoch: Number(value), entry }
    else if (what.startsWith('defer'))
      step.record('after', { mode: 'deferring', leaderAcked: Number(value) }, place)
    else if (what.startsWith('I win'))
      step.record('after', { mode: 'leader', quorum: parseRankSet(value) }, place)
    else if (what.includes('last seen')) step.record('during', { lastSeen: Number(value) }, place)
    else {
      step.record('during', { lastSeen: 0 }, place)
      this.epochBump = { epoch: Number(value), entry }
    }
  }

  private takeMonitorEntry(entry: EntryOf<'Monitor'>): void {
    const { text, place } = entry
    const [result, wonEpoch, lostEpoch, leader = entry.rank, ranks = ''] =
      ELECTION_RESULT_PATTERN.exec(text) ?? []
    if (result !== undefined) {
      const term = {
        epoch: Number(wonEpoch ?? lostEpoch),
        leader: Number(leader),
        quorum: parseRankSet(ranks),
      }
      const step = this.open.get('election') ?? this.begin('election', 'Unexplained', entry)
      step.record('after', { mode: wonEpoch === undefined ? 'peon' : 'leader', ...term }, place)
      this.closeElection()
      this.begin('paxos', wonEpoch === undefined ? 'PeonInit' : 'LeaderInit', entry).record(
        'args',
        term,
        place,
      )
    } else if (text === 'win_standalone_election') this.begin('election', 'StandaloneVictory', entry)
    else if (text.startsWith('wait_for_paxos_write '))
      this.isWaiting = text.includes(' flushing ') && this.open.get('election')?.entry.thread === entry.thread
    else if (text === 'bootstrap') {
      if (this.isWaiting && this.open.get('paxos')?.entry.thread === entry.thread) return
      const step = this.undecidedElectionStep(entry)
      if (step?.action === 'ElectionTimeout') step.record('after', { mode: 'probing' }, place)
      else this.begin('election', 'Bootstrap', entry)
      this.closeElection()
    } else if (
      text.startsWith('monmap e') &&
      (parseMonmapSize(entry) ?? this.quorum.size) !== this.quorum.size
    )
      this.addMonmapChange(entry)
  }
}
