/** A simulated quorum of three that writes traces, and in which a monitor dies while it copies a store. */
import { ok } from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { parseTraceLines, type TraceLine } from '#consensus/trace/line.ts'
import { traceLine } from '#consensus/trace/record.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { recreated } from '#tools/harness/simulated/store-fault.ts'

export const NAMES = ['a', 'b', 'c']
/** Index of the monitor that copies. */
export const VICTIM = 2
/** Versions are trimmed, so a monitor has to copy the whole store. */
export const FULL = { paxos_min: '5', paxos_trim_min: '3' }
export const RECENT = { paxos_min: '500' }

/** A traced quorum in which a copy takes many chunks. */
export class TracedQuorum {
  readonly quorum: SimulatedQuorum
  /** How often the victim was still copying when it died. */
  deaths = 0
  private readonly texts = NAMES.map(() => '')
  private readonly counts = new Map<string, number>()

  constructor(seed: number, options: Readonly<Record<string, string>>) {
    this.quorum = new SimulatedQuorum({
      size: NAMES.length,
      seed,
      options: {
        paxos_max_join_drift: '4',
        mon_sync_max_payload_keys: '3',
        monclave_trace: 'kept by the test',
        ...options,
      },
    })
    this.quorum.onEffect = ({ name, index, life }, effect) => {
      if (effect._tag !== 'Trace') return
      const process = `${name}${life}`
      const n = this.counts.get(process) ?? 0
      this.counts.set(process, n + 1)
      this.texts[index] = `${this.texts[index] ?? ''}${traceLine(name, n, effect.line)}`
    }
    this.quorum.startAll()
    this.whole()
  }

  whole(): void {
    this.quorum.until(() => this.quorum.isQuorum(0, 1, 2), 200_000)
    this.quorum.wait(3000)
  }

  write(count: number): void {
    for (let i = 0; i < count; i++)
      this.quorum.ask(0, { prefix: 'config-key set', key: `k${i}`, val: 'x'.repeat(i) })
  }

  /** Starts the last monitor far behind the others and crashes it while it copies, `times` times. */
  dieCopying(times: number): void {
    const { quorum } = this
    const isCopying = (): boolean => quorum.mon(VICTIM).state.phase === 'synchronizing'
    quorum.crash(VICTIM)
    for (let i = 0; i < times; i++) {
      this.write(20)
      quorum.start(VICTIM)
      quorum.until(isCopying)
      quorum.wait(quorum.random.below(100))
      this.deaths += isCopying() ? 1 : 0
      quorum.crash(VICTIM)
    }
    quorum.start(VICTIM)
    this.whole()
  }

  /** Gives the last monitor rank 0, replaces its store, and removes the first monitor. */
  changeMembership(): void {
    const { quorum } = this
    quorum.ask(0, { prefix: 'mon set-rank', name: 'c', rank: 0 })
    this.write(20)
    this.whole()
    quorum.crash(VICTIM)
    quorum.start(VICTIM, recreated(quorum.mon(0).state.monmap))
    this.whole()
    quorum.ask(VICTIM, { prefix: 'mon rm', name: 'a' })
    quorum.until(() => quorum.isQuorum(1, 2))
  }

  lines(): readonly (readonly TraceLine[])[] {
    return this.texts.map((text) => {
      const lines = parseTraceLines(text)
      ok(E.isRight(lines), E.isLeft(lines) ? lines.left : '')
      return lines.right
    })
  }
}
