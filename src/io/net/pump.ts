/**
 * The messenger's scheduler. Events of peer monitors are delivered at once, so that a lease never waits behind clients. All
 * other work shares one deadline, `TIME_SLICE_MS` in each iteration of the event loop, after which the sockets are polled again.
 *
 * A task is small: it reads one frame, begins one handshake, or sends a few chunks. Its events are delivered before the next
 * task runs, so a backlog stays in the sockets, and back pressure sees the effect of every message.
 */
import { TIME_SLICE_MS } from './limit.ts'
import { NODE_SCHEDULER, type Scheduler } from './system.ts'

type Task = () => void
export type Queue = 'peerEvent' | 'event' | 'read' | 'pausedRead' | 'handshake' | 'bulk'

/** These queues are served round robin. Paused sockets have their own queue, so that keepalives and beacons do not wait behind them. */
const NEXT_QUEUE = { read: 'pausedRead', pausedRead: 'handshake', handshake: 'bulk', bulk: 'read' } as const
const RETRY_MS = 20

/** A FIFO queue without duplicates. */
export class TaskQueue extends Set<Task> {
  /** One long-lived iterator, which is never advanced to its end. A new iterator would have to skip all deleted entries. */
  private readonly cursor = this.values()

  take(): Task | undefined {
    const first = this.size === 0 ? undefined : this.cursor.next().value
    if (first !== undefined) this.delete(first)
    return first
  }
}

export class Pump {
  readonly awakeMs: () => number
  readonly scheduler: Scheduler
  private readonly queues: Record<Queue, TaskQueue> = {
    peerEvent: new TaskQueue(),
    event: new TaskQueue(),
    read: new TaskQueue(),
    pausedRead: new TaskQueue(),
    handshake: new TaskQueue(),
    bulk: new TaskQueue(),
  }
  private readonly blocked = new Map<Task, Queue>()
  private lastServedQueue: keyof typeof NEXT_QUEUE = 'bulk'
  private deadlineMs: number | undefined
  private isScheduled = false

  constructor(awakeMs: () => number, scheduler = NODE_SCHEDULER) {
    this.scheduler = scheduler
    this.awakeMs = awakeMs
  }

  /** Queues a task, which never runs inside this call. A task that is already queued keeps its position. */
  add(queue: Queue, task: Task): void {
    this.queues[queue].add(task)
    if (this.isScheduled) return
    this.isScheduled = true
    queueMicrotask(this.run)
  }

  /** Queues a blocked task again within RETRY_MS. Blocked tasks are polled, so that no wake-up can be lost. */
  retry(queue: Queue, task: Task): void {
    if (this.blocked.size === 0)
      this.scheduler.afterUnref(RETRY_MS, () => {
        for (const [blockedTask, taskQueue] of this.blocked) this.add(taskQueue, blockedTask)
        this.blocked.clear()
      })
    this.blocked.set(task, queue)
  }

  clear(): void {
    for (const tasks of [...Object.values(this.queues), this.blocked]) tasks.clear()
  }

  private readonly run = (): void => {
    this.isScheduled = true
    try {
      for (let task = this.next(); task !== undefined; task = this.next()) task()
    } finally {
      this.isScheduled = false
    }
  }

  private next(): Task | undefined {
    const { peerEvent, event, read, pausedRead, handshake, bulk } = this.queues
    if (peerEvent.size > 0) return peerEvent.take()
    if (event.size + read.size + pausedRead.size + handshake.size + bulk.size === 0 || !this.hasTime())
      return undefined
    if (event.size > 0) return event.take()
    do this.lastServedQueue = NEXT_QUEUE[this.lastServedQueue]
    while (this.queues[this.lastServedQueue].size === 0)
    return this.queues[this.lastServedQueue].take()
  }

  private hasTime(): boolean {
    if (this.deadlineMs !== undefined) return this.awakeMs() < this.deadlineMs
    this.deadlineMs = this.awakeMs() + TIME_SLICE_MS
    this.scheduler.defer(() => {
      this.deadlineMs = undefined
      this.run()
    })
    return true
  }
}
