/** Records the processes of a simulated quorum, without files and timers, so that a file can begin at any step. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { catchMiss } from '#ceph/store/read-error.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { printFinding } from '#daemon/replay/describe.ts'
import { FRAME, frameBytes, headBytes, parseFile, type RecordingFile } from '#daemon/replay/file.ts'
import { MonitorReplay, type ReplayResult, type ReplaySettings } from '#daemon/replay/replay.ts'
import { isBetweenJobs } from '#daemon/replay/snapshot.ts'
import { Tape } from '#daemon/replay/tape.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorEvent, Stamp } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Random } from '../harness/random.ts'
import type { SimulatedQuorum } from '../harness/simulated/simulated-quorum.ts'
import { faultyDisk } from '../harness/store/faulty-disk.ts'
import { memoryKv } from '../harness/store/memory-kv.ts'
import type { Watcher } from '../sim/system/monitor.ts'

/** One process from its start. */
export interface Life {
  readonly first: MonitorState
  readonly store: StoreView
  readonly events: MonitorEvent[]
}

/** Collects the events of the processes that start from now on. */
export const livesOf = (quorum: SimulatedQuorum): readonly Life[] => {
  const lives: Life[] = []
  const current = new Map<string, Life>()
  const stampOf = quorum.stampOf.bind(quorum)
  let stamp: Stamp | undefined
  // Only the stamp of an event is asked for with random bytes.
  quorum.stampOf = (mon, entropy) => (entropy === undefined ? stampOf(mon) : (stamp = stampOf(mon, entropy)))
  quorum.onStep = ({ name, disk }, before, unstamped) => {
    if (unstamped._tag === 'Started') {
      const life = { first: before, store: disk.synced, events: [] }
      current.set(name, life)
      lives.push(life)
    }
    current.get(name)?.events.push({ ...unstamped, ...expectDefined(stamp, 'a stamp') })
  }
  return lives
}

/** The same for the whole program: the watcher adds each process that starts to `lives`. */
export const lifeWatcher = (lives: Life[]): Watcher => {
  const current = new Map<string, Life>()
  return {
    stepped: ({ name, disk }, before, _effects, event) => {
      if (event._tag === 'Started') {
        const life = { first: before, store: disk.current, events: [] }
        current.set(name, life)
        lives.push(life)
      }
      current.get(name)?.events.push(event)
    },
  }
}

interface Settings {
  /** A file begins after so many steps. */
  readonly stepsPerFile: number
  /** The share of reads that miss the first time. */
  readonly missChance?: number
}

/** Runs the events of a life once more, through a tape; further events may follow. */
export class Recording {
  state: MonitorState
  missCount = 0
  private readonly settings: Settings
  private readonly tape: Tape
  private readonly disk: ReturnType<typeof memoryKv>
  private readonly writes: Extract<MonitorEffect, { _tag: 'Write' }>[] = []
  private readonly frames: Buffer[][] = []
  private stepsInFile = 0
  private mayMiss = false

  constructor({ first, store, events }: Life, settings: Settings) {
    const random = new Random(events.length)
    this.settings = settings
    this.disk = memoryKv(store)
    const disk = faultyDisk(this.disk.disk, (miss) =>
      this.mayMiss && random.chance(settings.missChance ?? 0) ? miss : undefined,
    )
    this.tape = new Tape(disk, assert.ifError)
    this.state = first
    this.beginFile([])
    this.state = this.tape.start(first.config, first.monmap)
    for (const event of events) this.step(event)
  }

  step(event: MonitorEvent): readonly MonitorEffect[] {
    if (this.stepsInFile++ >= this.settings.stepsPerFile && isBetweenJobs(this.state)) {
      this.flush()
      const pieces = [...this.tape.cut(this.state)].map((piece) => frameBytes(FRAME.piece, piece, false))
      this.beginFile([...pieces, frameBytes(FRAME.complete, Buffer.alloc(0), false)])
    }
    if (event._tag === 'WriteDone' && event.write === this.writes[0]?.write)
      void this.disk.commit(expectDefined(this.writes.shift(), 'a write').transaction, { sync: true })()
    let effects: readonly MonitorEffect[] = []
    const run = (): void => void ([this.state, effects] = this.tape.step(this.state, event))
    for (this.mayMiss = true; catchMiss(run) !== undefined; this.mayMiss = false) this.missCount++
    this.writes.push(...effects.filter((effect) => effect._tag === 'Write'))
    return effects
  }

  /** The bytes of each file; nothing in them is deflated. */
  files(): readonly Buffer[] {
    this.flush()
    return this.frames.map((frames) => Buffer.concat(frames))
  }

  private beginFile(frames: readonly Buffer[]): void {
    const { name, startedMs } = this.state.config
    this.stepsInFile = 1
    this.frames.push([
      headBytes({ name, version: 'test', startedMs, firstStep: this.tape.stepCount }),
      ...frames,
    ])
  }

  private flush(): void {
    this.frames.at(-1)?.push(frameBytes(FRAME.steps, this.tape.take(), false))
  }
}

export const parsed = (bytes: Buffer): RecordingFile => {
  const file = parseFile(bytes)
  assert.ok(E.isRight(file) && file.right !== undefined, E.isLeft(file) ? file.left : 'an empty file')
  return file.right
}

export const replayed = (files: readonly Buffer[], settings?: ReplaySettings): ReplayResult => {
  const replay = new MonitorReplay(settings)
  for (const bytes of files) {
    const blocks = replay.play(parsed(bytes))
    let next = blocks.next()
    while (next.done !== true) next = blocks.next()
    assert.equal(next.value, undefined)
  }
  return replay.result
}

/** Not so if its process was killed while it wrote the snapshot. */
const hasBeginning = (bytes: Buffer): boolean => {
  const { head, snapshot } = parsed(bytes)
  return head.firstStep === 0 || snapshot !== undefined
}

/** The files replay as recorded one after the other, and so does each by itself. Gives the number of steps. */
export const assertReplays = (files: readonly Buffer[], what: string): number => {
  const assertRun = (run: readonly Buffer[], which: string): number => {
    const { findings, stepCount, replayedCount, hash } = replayed(run)
    const told = findings.map((finding) => `step ${finding.number} ${printFinding(finding)}`)
    assert.deepEqual(told, [], `${what}, ${which}: ${told.join('; ')}`)
    assert.equal(replayedCount, stepCount)
    assert.equal(hash.replayed, hash.recorded)
    return stepCount
  }
  const first = files.findIndex(hasBeginning)
  assert.ok(first >= 0, `${what}: no file has a beginning`)
  for (const [i, file] of files.entries())
    if (i > first && hasBeginning(file)) assertRun([file], `file ${i} alone`)
  return assertRun(files.slice(first), 'all files')
}
