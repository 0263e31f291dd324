/**
 * The monitors of a story: the production state machines of election and Paxos, with visible messages between them.
 *
 * Simpler than a real cluster in three things: a write is on disk at once, monitors do not probe (a story's `elect` says
 * that they have found each other), and time passes only when the story says so. The other two Paxos
 * clusters in memory, test/standalone/consensus/paxos/cluster.ts and conformance/graph/paxos/world.ts, lose writes in a crash but run no elections.
 */
import { invariant, expectDefined } from '#base/assert.ts'
import { epoch, rank, type Rank } from '#base/brand.ts'
import { putU64, transactionOf, type Op } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import {
  messageEvent as electionMessageEvent,
  outgoingItemsOf,
  type ElectionMessage,
} from '#conformance/graph/election/world.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import { equalScores, type Scores } from '#consensus/election/scores.ts'
import type { ElectionState } from '#consensus/election/state.ts'
import { downElection, electionStep } from '#consensus/election/step.ts'
import { messageEvent, timerEvent, type PaxosEvent, type PaxosTimer } from '#consensus/paxos/event.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import { loadPaxos, PAXOS_OPTIONS, paxosLog, type PaxosState } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { changeText, messageText } from './text.ts'

export interface Monitor {
  readonly rank: Rank
  election: ElectionState
  paxos: PaxosState
  store: StoreView
}

/** A message in flight. */
export interface Sent {
  readonly from: Rank
  readonly to: Rank
  readonly message: ElectionMessage | PaxosMessage
}

interface Timer {
  readonly monitor: Monitor
  readonly name: PaxosTimer | 'election'
  readonly at: number
}

const SELF = { connectionFeatures: 1n, monFeatures: 1n, release: 16, metadata: new Map<string, string>() }
const NO_FEATURES = Buffer.alloc(0)
/** mon_election_timeout; a monitor that has voted for another waits a second longer. */
const ELECTION_MS = { normal: 5000, deferred: 6000 }

export class StoryCluster {
  monitors: readonly Monitor[] = []
  /** Oldest first. */
  net: readonly Sent[] = []
  /** Monitors that are cut off: messages to and from them wait. */
  cutOff: readonly Rank[] = []
  /** Milliseconds since the story began. */
  now = 0
  /** What has happened. */
  lines: string[] = []
  private timers: readonly Timer[] = []
  /** Of the current event: the effects to show, and the events that follow without a message. */
  private effects: string[] = []
  private next: (() => void)[] = []

  /** All scores are equal, as in classic elections. */
  get scores(): Scores {
    return equalScores(this.monitors.length)
  }

  /** New monitors with empty stores start. */
  begin(size: number): void {
    this.monitors = Array.from({ length: size }, (_, i) => ({
      rank: rank(i),
      election: downElection,
      paxos: loadPaxos(StoreView.empty),
      store: StoreView.empty,
    }))
    for (const monitor of this.monitors) this.start(monitor)
  }

  /** A process starts and reads its store. */
  start(monitor: Monitor): void {
    const persistedEpoch = epoch(Number(monitor.store.u64('monitor', 'election_epoch')))
    const size = this.monitors.length
    this.elect(monitor, { _tag: 'Restart', persistedEpoch, rank: monitor.rank, size, self: SELF })
  }

  /** A process is killed, and what was on its way to it is lost. */
  stop(monitor: Monitor): void {
    this.timers = this.timers.filter((timer) => timer.monitor !== monitor)
    this.net = this.net.filter(({ to }) => to !== monitor.rank)
    const event = { _tag: 'Shutdown' } as const
    this.tell(monitor, event, () => {
      monitor.paxos = loadPaxos(monitor.store)
      this.runElection(monitor, event)
    })
  }

  /** Whether a message can arrive. */
  isOpen({ from, to }: Sent): boolean {
    return !this.cutOff.includes(from) && !this.cutOff.includes(to)
  }

  deliver(sent: Sent): void {
    invariant(this.isOpen(sent), `${messageText(sent)} is held up`)
    this.net = this.net.filter((other) => other !== sent)
    const { from, to, message } = sent
    const monitor = expectDefined(this.monitors[to], `monitor ${to}`)
    if ('kind' in message) this.elect(monitor, electionMessageEvent(from, message, this.scores))
    else this.agree(monitor, messageEvent(from, message, NO_FEATURES, this.now))
  }

  /** Lets time pass, and fires the timers that expire. */
  pass(ms: number): void {
    const end = this.now + ms
    for (;;) {
      const [due] = this.timers.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at)
      if (due === undefined) break
      const { monitor, name, at } = due
      this.now = at
      this.stopTimer(monitor, name)
      // The first committed value holds the monmap; a monitor that has it has joined.
      const hasEverJoined = monitor.paxos.stored.lastCommitted > 0n
      if (name === 'election')
        this.elect(monitor, { _tag: 'ElectionTimeout', hasEverJoined, scores: this.scores })
      else this.agree(monitor, timerEvent(name, at))
    }
    this.now = end
  }

  /** An event of the election. */
  elect(monitor: Monitor, event: ElectionEvent): void {
    this.tell(monitor, event, () => this.runElection(monitor, event))
  }

  /** An event of Paxos. */
  agree(monitor: Monitor, event: PaxosEvent): void {
    this.tell(monitor, event, () => this.runPaxos(monitor, event))
  }

  private tell(monitor: Monitor, event: ElectionEvent | PaxosEvent, run: () => void): void {
    const before = { ...monitor }
    const effects: string[] = (this.effects = [])
    const next: (() => void)[] = (this.next = [])
    run()
    const change = changeText(before, monitor)
    const isIdle = change === '' && effects.length === 0
    const line = [`${monitor.rank} ${event._tag}`, change || (isIdle ? 'ignored' : '')].filter(Boolean)
    if (!isIdle || 'from' in event) this.lines.push(line.join(': '), ...effects)
    for (const follow of next) follow()
  }

  private runElection(monitor: Monitor, event: ElectionEvent): void {
    const [after, effects] = electionStep(monitor.election, event)
    monitor.election = after
    for (const effect of effects) {
      for (const item of outgoingItemsOf(effect))
        if (item.kind !== 'write') this.send(monitor, rank(item.to), item)
      if (effect._tag === 'PersistEpoch') {
        this.write(monitor, [putU64('monitor', 'election_epoch', BigInt(effect.epoch))])
        this.next.push(() => this.elect(monitor, { _tag: 'EpochPersisted', epoch: effect.epoch }))
      }
      if (effect._tag === 'StartElectionTimer') this.startTimer(monitor, 'election', ELECTION_MS[effect.kind])
      if (effect._tag === 'StopElectionTimer') this.stopTimer(monitor, 'election')
      if (effect._tag === 'JoinElection') this.runPaxos(monitor, { _tag: 'Restart', now: this.now })
      if (effect._tag === 'WinElection' || effect._tag === 'LoseElection')
        this.next.push(() => this.beginTerm(monitor))
      if (effect._tag === 'CallBootstrap') this.bootstrap(monitor)
    }
  }

  private beginTerm(monitor: Monitor): void {
    const { epoch, rank: own, quorum, size: monCount, ...election } = monitor.election
    const leader = expectDefined(election.leader ?? undefined, 'a leader')
    const term = { epoch, rank: own, leader, quorum, monCount }
    this.agree(monitor, { _tag: leader === own ? 'LeaderInit' : 'PeonInit', term, now: this.now })
  }

  private runPaxos(monitor: Monitor, event: PaxosEvent): void {
    const context = { log: paxosLog(monitor.store), options: PAXOS_OPTIONS }
    const [after, effects] = stepPaxos(monitor.paxos, event, context)
    monitor.paxos = after
    for (const effect of effects) {
      if (effect._tag === 'Store') this.write(monitor, effect.ops)
      if (effect._tag === 'Store' || effect._tag === 'Refresh') {
        const { then } = effect
        if (then !== undefined) this.next.push(() => this.agree(monitor, { ...then, now: this.now }))
      }
      if (effect._tag === 'Send') this.send(monitor, effect.to, effect.message)
      if (effect._tag === 'StartTimer') this.startTimer(monitor, effect.timer, effect.ms)
      if (effect._tag === 'StopTimer') this.stopTimer(monitor, effect.timer)
      if (effect._tag === 'ProposalCommitted' || effect._tag === 'ProposalAbandoned')
        this.effects.push(`  ${effect._tag} ${effect.version}`)
      if (effect._tag === 'CallBootstrap') this.bootstrap(monitor)
    }
  }

  /** The monitor leaves its quorum and probes. */
  private bootstrap(monitor: Monitor): void {
    this.effects.push('  CallBootstrap')
    this.runPaxos(monitor, { _tag: 'Restart', now: this.now })
    this.runElection(monitor, { _tag: 'Bootstrap', rank: monitor.rank, size: this.monitors.length })
  }

  private write(monitor: Monitor, ops: readonly Op[]): void {
    monitor.store = monitor.store.apply(transactionOf(ops))
  }

  private send(monitor: Monitor, to: Rank, message: Sent['message']): void {
    const sent = { from: monitor.rank, to, message }
    const isLost = this.monitors[to]?.election.mode === 'down'
    this.effects.push(`  ${messageText(sent)}${isLost ? ', lost' : ''}`)
    if (!isLost) this.net = [...this.net, sent]
  }

  private startTimer(monitor: Monitor, name: Timer['name'], ms: number): void {
    this.stopTimer(monitor, name)
    this.timers = [...this.timers, { monitor, name, at: this.now + ms }]
  }

  private stopTimer(monitor: Monitor, name: Timer['name']): void {
    this.timers = this.timers.filter((timer) => timer.monitor !== monitor || timer.name !== name)
  }
}
