/** Translates the entries of all monitors into the input of spec/TraceMonProcess.tla, and says which of them must wait for others. */
import type { TraceLine } from '#consensus/trace/line.ts'
import { ElectionLines } from '../graph/election/lines.ts'
import { isTermStart, isVote, reportsAbstention, startsDamaged } from '../graph/membership/rules.ts'
import { acceptedIn, beginsCommit, committedIn, PaxosLines } from '../graph/paxos/lines.ts'
import { ClientLines } from './effect/clients.ts'
import { EffectLines } from './effect/lines.ts'
import type { EffectLine } from './effect/read.ts'
import { type Entry, type Gap, isGap, isStep, type Wait } from './entry.ts'
import { ANY_MOMENT, History } from './history.ts'
import { type SpecLine, type Tla, tlaRecord, tlaString } from './tla.ts'

export interface Counts {
  steps: number
  effects: number
  fsyncs: number
  messages: number
  commits: number
  /** Replies to writes, and to reads. */
  writes: number
  reads: number
  /** Reads of which the clocks do not show whether they are stale. */
  undecided: number
  /** Received messages whose sending, and successful replies whose commit, is in no trace. */
  assumed: number
}

export const NO_COUNTS: Readonly<Counts> = {
  steps: 0,
  effects: 0,
  fsyncs: 0,
  messages: 0,
  commits: 0,
  writes: 0,
  reads: 0,
  undecided: 0,
  assumed: 0,
}

/** Consecutive lines for one run of TLC. */
export interface Window {
  readonly lines: readonly { readonly text: Tla; readonly of: Entry }[]
  /** The number of monitors. */
  readonly size: number
  readonly writeIds: ReadonlySet<string>
  readonly oldestEpoch: number
  /** From the first window on. */
  readonly counts: Readonly<Counts>
}

export class Translator {
  private readonly history: History
  private readonly clients: ClientLines
  private readonly election: ElectionLines
  private readonly paxos: PaxosLines
  private readonly processes = new Map<string, EffectLines>()
  private readonly lastActions = new Map<string, string>()
  private readonly counts = { ...NO_COUNTS }
  private lines: (readonly [Entry, SpecLine])[] = []
  private clock: string | undefined

  constructor(names: readonly string[]) {
    this.history = new History(names)
    this.clients = new ClientLines(this.history)
    this.election = new ElectionLines(this.history)
    this.paxos = new PaxosLines(this.history)
  }

  get lineCount(): number {
    return this.lines.length
  }

  waitOf(entry: Entry): Wait | undefined {
    if (isGap(entry)) return undefined
    if (isStep(entry)) {
      if (entry.machine === 'election') return this.election.waitOf(entry)
      const { after } = entry
      return (
        this.paxos.waitOf(entry) ??
        (beginsCommit(entry) ? this.clients.waitOfCommit(committedIn(after), acceptedIn(after)) : undefined)
      )
    }
    if (entry.action === 'Reply') return this.clients.waitOfReply(entry)
    const last = entry.numbers?.['lastCommitted'] ?? 0
    const isAhead = !this.processes.has(entry.node) && last > this.history.newest
    return isAhead ? { mayBeMissing: true, position: last } : undefined
  }

  /** When a request or reply has happened at the earliest. */
  timeOf(entry: Entry): number | undefined {
    if (isGap(entry) || isStep(entry) || entry.isWrite === undefined) return undefined
    return this.processes.get(entry.node)?.intervalOf(entry)[0]
  }

  /** A monitor's trace has no further entry, although the monitor may have gone on. */
  ended(name: string): void {
    this.history.monitor(name).horizon = ANY_MOMENT
    this.history.isPartial = true
  }

  /** `isAssumed`: what the entry waits for is missing from the traces. */
  take(entry: Entry, isAssumed: boolean): void {
    const lines = isGap(entry)
      ? this.gap(entry)
      : isStep(entry)
        ? this.step(entry, isAssumed)
        : this.effect(entry, isAssumed)
    for (const line of lines) this.lines.push([entry, line])
    this.lastActions.set(entry.node, entry.action)
  }

  endWindow(): Window {
    const lines = this.lines.map(([of, [action, fields]]) => {
      const head = { action: tlaString(action), node: this.history.monitor(of.node).index }
      return { of, text: tlaRecord({ ...head, ...(typeof fields === 'function' ? fields() : fields) }) }
    })
    this.lines = []
    return {
      lines,
      size: this.history.monitors.length,
      writeIds: this.clients.endWindow(),
      oldestEpoch: this.election.endWindow(),
      counts: { ...this.counts, undecided: this.clients.undecidedCount },
    }
  }

  private endEffects(node: string): SpecLine {
    this.processes.delete(node)
    this.history.monitor(node).recordsEffects = false
    return ['Unrecorded']
  }

  private forget(node: string): SpecLine {
    const monitor = this.history.monitor(node)
    monitor.follows = 'gap'
    monitor.isElectionKnown = false
    monitor.storedMonmapEpoch = undefined
    this.ended(node)
    return ['Gap']
  }

  private gap({ node, ofEffects }: Gap): readonly SpecLine[] {
    this.history.isPartial = true
    return [this.endEffects(node), ...(ofEffects === true ? [] : [this.forget(node)])]
  }

  private restart(line: TraceLine): readonly SpecLine[] {
    const monitor = this.history.monitor(line.node)
    const hasEffects = this.lastActions.get(line.node) === 'Start'
    this.history.isPartial ||= !hasEffects && this.processes.size > 0
    const lines = hasEffects ? [] : [this.endEffects(line.node)]
    // The trace does not show which writes a damaged store has lost.
    if (startsDamaged(line)) lines.push(this.forget(line.node))
    const isEmpty = line.store?.isEmpty === true
    if (!isEmpty && monitor.follows === 'gap') return lines
    monitor.follows = 'crash'
    return [...lines, [isEmpty ? 'Wipe' : 'Crash', { abstains: reportsAbstention(line), first: 0 }]]
  }

  /** After a gap, the first line that shows the monitor's epoch limits what it may have sent in the gap. A lost store shows none. */
  private closeGap(line: TraceLine): void {
    const monitor = this.history.monitor(line.node)
    const { machine, action, after } = line
    const epoch = Number(after['epoch'])
    if (monitor.horizon === ANY_MOMENT) {
      if (isTermStart(line)) monitor.horizon = [epoch - 2, Infinity]
      else if (
        machine === 'election' &&
        !monitor.isElectionKnown &&
        Number(after['stored']) > 0 &&
        !reportsAbstention(line)
      ) {
        monitor.horizon = [epoch, Infinity]
        this.history.isPartial = true
      }
    } else if (
      machine === 'paxos' &&
      action === 'Checkpoint' &&
      monitor.follows === 'gap' &&
      epoch === monitor.horizon[0]
    )
      monitor.horizon = [epoch, committedIn(after)]
  }

  private step(line: TraceLine, isAssumed: boolean): readonly SpecLine[] {
    this.counts.steps++
    this.history.isPartial ||= isAssumed
    const isElection = line.machine === 'election'
    const lacksCause = isAssumed && (isElection || this.paxos.waitOf(line) !== undefined)
    if (lacksCause && 'from' in line.args) this.counts.assumed++
    const restart = isElection && line.action === 'Restart' ? this.restart(line) : []
    this.closeGap(line)
    if (isElection) {
      if (isVote(line)) this.history.monitor(line.node).storedMonmapEpoch = line.store?.monmapEpoch
      const vote: readonly SpecLine[] = isVote(line) && !reportsAbstention(line) ? [['Vote']] : []
      return [...restart, ...vote, this.election.take(line, isAssumed)]
    }
    const last = committedIn(line.after)
    if (last > this.history.newest && line.out.length > 0)
      this.counts.commits += last - Math.max(this.history.newest, committedIn(line.before))
    return [...this.paxos.take(line, lacksCause), ...this.clients.commit(last)]
  }

  private effect(line: EffectLine, isAssumed: boolean): readonly SpecLine[] {
    const { node, action, clock } = line
    if (action === 'Start' || (action === 'Checkpoint' && !this.processes.has(node))) {
      this.clock ??= clock
      this.processes.set(node, new EffectLines(this.history, this.clients, line, clock === this.clock))
      this.history.monitor(node).recordsEffects = true
    }
    const process = this.processes.get(node)
    if (process === undefined || process.isAskedInGap(line)) return []
    this.counts.effects++
    if (action === 'Sync') this.counts.fsyncs++
    if (action === 'Send') this.counts.messages++
    if (action === 'Reply') this.counts[line.isWrite === true ? 'writes' : 'reads']++
    if (isAssumed && line['result'] === 0) this.counts.assumed++
    if (line['op'] === 'ACCEPT') this.paxos.acceptSent(node, line)
    return process.take(line, isAssumed)
  }
}
