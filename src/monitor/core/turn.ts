/**
 * A `Turn` is the context in which one event is handled: the current state, and the effects and tasks collected so far. It exists only
 * during one call of `step`, so the monitor as a whole stays a pure function `(state, event) → [state', effects]`.
 *
 * Its type parameter lists the parts of the state that may be changed: `Turn<'session'>` may change only the part that session/ owns, and a
 * plain `Turn` nothing. Code that needs to change another owner's part defers a task; see task.ts and order.ts.
 */
import { append } from '#base/append.ts'
import type { Message } from '#ceph/message/message.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { catchMiss } from '#ceph/store/read-error.ts'
import { transactionOf, type Op, type Transaction } from '#ceph/store/transaction.ts'
import type { LogLevel, Request } from '#service/contract.ts'
import type { AveragePath, CounterPath } from '../operator/tell/counter-table.ts'
import { copyOfState } from './copy-state.ts'
import type { LogSubsystem, LogText, MonitorEffect } from './effect.ts'
import type { MonitorEvent, Stamp } from './event.ts'
import type { Mark } from './marks.ts'
import type { Runnable } from './run-queue.ts'
import type { MonitorState, Owned, Owner, WriteCompletion } from './state.ts'
import { instantOf } from './steady-clock.ts'
import type { ClusterLogTask, Task } from './task.ts'

type FieldOf<O extends Owner> = O extends Owner ? keyof Owned[O] & keyof MonitorState : never

/** New values for the fields that the owners `O` own; `never` if there are no owners. */
type Patch<O extends Owner> = [O] extends [never] ? never : Partial<Pick<MonitorState, FieldOf<O>>>

interface TurnMark {
  readonly state: MonitorState
  readonly effectCount: number
  readonly taskCount: number
}

interface WriteOptions {
  /** Whether the write is complete only after an fsync. */
  readonly durable: boolean
  /** The event that is delivered when this write and all earlier writes are complete. */
  readonly then?: WriteCompletion | undefined
  /** The counter to which the duration of the write is added. */
  readonly latency?: AveragePath
}

/** Whether two states differ in any field that could unblock a waiting request. */
const differsInWaitConditions = (a: MonitorState, b: MonitorState): boolean =>
  a.phase !== b.phase ||
  a.paxos !== b.paxos ||
  a.lease !== b.lease ||
  a.peers.load.overloadDrainedMs !== b.peers.load.overloadDrainedMs ||
  a.proposal !== b.proposal ||
  a.pendings !== b.pendings ||
  a.services !== b.services ||
  a.forwarding !== b.forwarding ||
  a.lateTick !== b.lateTick ||
  a.encodingJob !== b.encodingJob ||
  a.jobs !== b.jobs

export class Turn<O extends Owner = never> {
  /** Exists only for type checking: a turn with more owners is assignable to a turn with fewer, but not the reverse. */
  declare readonly mayChange: (owner: O) => void
  state: MonitorState
  /** The state before the event. */
  readonly initialState: MonitorState
  private seenByWaiters: MonitorState
  readonly effects: MonitorEffect[] = []
  private readonly tasks: Task[] = []
  private readonly priorityTasks: Task[] = []
  /** How many of the tasks have been taken. */
  private takenCount = 0
  /** This turn's counter increments and samples; step.ts adds them to the performance counters. */
  readonly counterIncrements: CounterPath[] = []
  readonly samples: (readonly [AveragePath, number])[] = []
  /** The waiting request that this turn retries, with its position in the wait queue. */
  woken: { readonly request: Request; readonly position: bigint } | undefined
  /** Valid for the configuration of `initialState`. */
  private readonly logLevelMax: number
  readonly now: number
  readonly steadyMs: number
  readonly bootMs: number
  readonly awakeMs: number
  readonly entropy: Buffer
  /** The message that this turn handles, by its sequence number on the connection. */
  readonly received: { readonly connection: number; readonly seq: bigint } | undefined

  constructor(state: MonitorState, event: Stamp | MonitorEvent) {
    this.state = state
    this.initialState = state
    this.seenByWaiters = state
    this.now = event.now
    this.steadyMs = instantOf(state.config, event).steadyMs
    this.bootMs = event.bootMs
    this.awakeMs = event.awakeMs
    this.entropy = event.entropy
    this.logLevelMax = event.logLevelMax ?? Infinity
    this.received =
      '_tag' in event && event._tag === 'MessageReceived'
        ? { connection: event.connection, seq: event.raw.seq }
        : undefined
  }

  /** Changes fields of the state. Declared as a property, not a method, so that the compiler rejects a turn with too few owners. */
  readonly update: (patch: Patch<O>) => void = (patch) => {
    this.state = Object.assign(copyOfState(this.state), patch)
  }

  /**
   * Whether anything that a request can wait for has changed since the last call, or since the start of the turn. Time alone
   * makes nothing readable or writeable.
   */
  mayWakeWaiters(): boolean {
    const { state, seenByWaiters: seen } = this
    this.seenByWaiters = state
    return differsInWaitConditions(state, seen)
  }

  /** Schedules `runnable` to run in a later step; see run-queue.ts. */
  schedule(runnable: Runnable): void {
    this.emit({ _tag: 'Yield', runnable })
  }

  /** Starts a job and returns its id, which the caller keeps in the state. */
  startJob(work: StoreWork<unknown>): number {
    const job = this.state.nextJob
    this.state = Object.assign(copyOfState(this.state), { nextJob: job + 1 })
    this.emit({ _tag: 'StartJob', job, work })
    this.schedule(job)
    return job
  }

  /** Calls `run`, but undoes it and returns false if it needs a disk read: a commit or a lease must not wait for a client's data. */
  tryFromMemory(run: () => void): boolean {
    const before = this.mark()
    if (catchMiss(run) === undefined) return true
    this.rollback(before)
    return false
  }

  emit(effect: MonitorEffect): void {
    this.effects.push(effect)
  }

  /** Queues a task that runs later in this turn. */
  defer(task: Task): void {
    this.tasks.push(task)
  }

  /**
   * Like `defer`, but the task runs before the other tasks, which may end the quorum. Must not be used while handling a client's request,
   * because `rollback` does not undo it.
   */
  deferFirst(task: Task): void {
    this.priorityTasks.push(task)
  }

  /** Takes the next task. */
  nextTask(): Task | undefined {
    if (this.priorityTasks.length > 0) return this.priorityTasks.shift()
    const task = this.tasks[this.takenCount]
    if (task !== undefined) this.takenCount++
    return task
  }

  /** Takes all consecutive cluster log tasks at the head of the queue; a failure of many OSDs queues thousands. */
  nextLogLines(): readonly ClusterLogTask[] {
    const lines: ClusterLogTask[] = []
    for (
      let next = this.tasks[this.takenCount];
      next?._tag === 'ClusterLog';
      next = this.tasks[this.takenCount]
    ) {
      lines.push(next)
      this.takenCount++
    }
    return lines
  }

  /** Takes all tasks, in the order in which they would run. */
  takeTasks(): readonly Task[] {
    return [...this.priorityTasks.splice(0), ...this.tasks.splice(this.takenCount)]
  }

  hasTasks(): boolean {
    return this.takenCount < this.tasks.length || this.priorityTasks.length > 0
  }

  count(path: CounterPath): void {
    this.counterIncrements.push(path)
  }

  /** Adds a sample to an average. Times are in ms. */
  measure(path: AveragePath, amount: number): void {
    this.samples.push([path, amount])
  }

  /** Returns a savepoint for `rollback`. */
  mark(): TurnMark {
    return { state: this.state, effectCount: this.effects.length, taskCount: this.tasks.length }
  }

  /** Undoes the state changes, effects and tasks since `mark`. Log lines, counter updates and `deferFirst` tasks are kept. */
  rollback({ state, effectCount, taskCount }: TurnMark): void {
    this.state = state
    this.tasks.length = taskCount
    const logEffects = this.effects.splice(effectCount).filter(({ _tag }) => _tag === 'Log')
    append(this.effects, logEffects)
  }

  /**
   * Writes a line to this monitor's own log. Pass `text` as a function to skip formatting when the line is not needed.
   */
  log(level: number, text: LogText, subsystem: LogSubsystem = 'mon'): void {
    if (level <= this.logLevelMax || this.state.config !== this.initialState.config)
      this.emit({ _tag: 'Log', subsystem, level, text })
  }

  /** Reports that a rare branch was taken, as a line of the debug log. */
  reach(mark: Mark): void {
    this.emit({ _tag: 'Log', subsystem: 'mon', level: 10, text: mark, mark })
  }

  /** Adds a line from this monitor to the cluster log. */
  clusterLog(channel: 'cluster' | 'audit', level: LogLevel, text: string): void {
    this.defer({ _tag: 'ClusterLog', channel, level, text })
  }

  /** Sends a message on an open connection. */
  send(connection: number, message: Message, tid = 0n): void {
    this.emit({ _tag: 'Send', connection, message, tid })
  }

  /**
   * Starts a write. The store view reflects it at once, so that later decisions see it. Later messages to peer monitors wait for a
   * durable write: see MonitorEffect.
   */
  write(change: Transaction | readonly Op[], { durable, then, latency }: WriteOptions): void {
    const transaction = 'ops' in change ? change : transactionOf(change)
    const { nextWrite: write, writes, store } = this.state
    this.state = Object.assign(copyOfState(this.state), {
      nextWrite: write + 1,
      writes: [...writes, { write, durable, then, latency, sinceMs: this.awakeMs }],
      store: store.apply(transaction),
    })
    this.log(10, () => `persist write ${write}: ${transaction.ops.length} operations`)
    this.emit({ _tag: 'Write', write, transaction, durable })
  }
}
