/**
 * Holds a monitor's running jobs, which are generators. Each monitor has one instance, and all its steps run through that instance.
 *
 * A job reads the store or finishes only during a Resume event. In between, it computes from immutable values, so `advance` can run it in
 * time slices that need not be recorded for a replay.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { ReadOf } from '#base/work.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MonitorEffect } from './core/effect.ts'
import type { JobOutcome, MonitorEvent, Stamp } from './core/event.ts'
import type { Runnable } from './core/run-queue.ts'
import type { MonitorState } from './core/state.ts'
import { step } from './step.ts'

export type StepResult = ReturnType<typeof step>

interface Job {
  readonly work: StoreWork<unknown>
  /** The store read at which the generator is paused, or its outcome. */
  stop?: ReadOf<StoreView> | JobOutcome | undefined
}

export class Jobs {
  private readonly running = new Map<number, Job>()
  private readonly pureStep: typeof step

  constructor(pureStep = step) {
    this.pureStep = pureStep
  }

  /** Runs the job. Returns true when it needs Resume, and false when `isOver` ends the time slice first. */
  readonly advance = (id: number, isOver: () => boolean): boolean => {
    const job = this.running.get(id)
    if (job === undefined) return true
    try {
      while (job.stop === undefined) {
        const next = job.work.next()
        if (next.done === true) job.stop = E.right(next.value)
        else if (typeof next.value !== 'number') job.stop = next.value
        else if (isOver()) return false
      }
    } catch (error) {
      job.stop = E.left(error)
    }
    return true
  }

  readonly step = (state: MonitorState, event: MonitorEvent): StepResult => {
    if (event._tag !== 'Resume' || typeof event.runnable !== 'number') return this.run(state, event)
    const { runnable } = event
    this.advance(runnable, () => false)
    const job = this.running.get(runnable)
    if (job?.stop === undefined) return [state, []]
    if (typeof job.stop !== 'function') return this.run(state, { ...event, outcome: job.stop })
    job.stop(state.store)
    job.stop = undefined
    return [state, [{ _tag: 'Yield', runnable }]]
  }

  /** Runs a step and then all queues and jobs that it schedules, for a monitor without a scheduler. */
  readonly runToCompletion = (first: MonitorState, event: MonitorEvent): StepResult => {
    const runnables = new Set<Runnable>()
    const collectedEffects: MonitorEffect[] = []
    const collect = ([state, effects]: StepResult): MonitorState => {
      for (const effect of effects)
        if (effect._tag === 'Yield') runnables.add(effect.runnable)
        else collectedEffects.push(effect)
      return state
    }
    const stamp: Stamp = event
    let state = collect(this.step(first, event))
    for (const runnable of runnables) {
      runnables.delete(runnable)
      state = collect(this.step(state, { ...stamp, _tag: 'Resume', runnable }))
    }
    return [state, collectedEffects]
  }

  /** Runs a step, registers the jobs that it started, and drops the jobs that the state no longer refers to. */
  private run(before: MonitorState, event: MonitorEvent): StepResult {
    const result = this.pureStep(before, event)
    const [{ jobs, encodingJob }, effects] = result
    if (jobs === before.jobs && encodingJob === before.encodingJob) return result
    for (const effect of effects)
      if (effect._tag === 'StartJob') this.running.set(effect.job, { work: effect.work })
    for (const id of this.running.keys()) if (id !== encodingJob && !jobs.has(id)) this.running.delete(id)
    return result
  }
}
