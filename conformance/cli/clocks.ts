/**
 * Relates the monitors' times of day to each other. They are needed only to decide whether a read is stale.
 *
 * A peon sends ACCEPT after the leader has sent BEGIN, and before the leader commits. For example, if the leader's clock shows 10 and 14
 * for these, and the peon's shows 512, the peon's clock is 498 to 502 ms ahead. If different rounds contradict each other, a clock has
 * drifted or was set, and the whole range counts as error.
 */
import type { TracedTime } from '#consensus/trace/effect.ts'
import type { EffectLine } from '../trace/effect/read.ts'
import { Recent } from '../trace/entry.ts'

const ROUNDS_KEPT = 1000

export const msOf = ([seconds, micros]: TracedTime): number => seconds * 1e3 + micros / 1e3

export interface Clock {
  readonly aheadMs: number
  readonly errorMs: number
}

interface Round {
  begun?: { readonly leader: string; readonly ms: number }
  committedMs?: number
  readonly acceptedMs: Map<string, number>
}

/** The peon's clock was at some time ahead by `atLeastMs` or more, and at some time by `atMostMs` or less. */
interface Pair {
  readonly leader: string
  readonly peon: string
  readonly atLeastMs: number
  readonly atMostMs: number
}

export class Clocks {
  private readonly monotonicNames = new Set<string>()
  private readonly rounds = new Recent<string, Round>(ROUNDS_KEPT)
  private readonly lastBegun = new Map<string, Round>()
  private readonly pairs = new Map<string, Pair>()
  /** For each monitor: its time of day when its monotonic clock showed 0, and by how much that has changed within a process. */
  private readonly origins = new Map<string, number>()
  private readonly jumpsMs = new Map<string, number>()

  /** Whether all processes have had the same monotonic clock, so that the time of day is not needed. */
  get isShared(): boolean {
    return this.monotonicNames.size <= 1
  }

  /** Pre: no monitor's lines are added more than ROUNDS_KEPT versions ahead of another's. */
  add(line: EffectLine): void {
    const { node, action, clock, wall, time, op } = line
    if (clock !== undefined && this.isShared) this.monotonicNames.add(clock)
    if (clock !== undefined) this.lastBegun.delete(node)
    if (wall === undefined || time === undefined) return
    const ms = msOf(wall)
    if (line.n === 0 || !this.origins.has(node)) this.origins.set(node, ms - msOf(time))
    const jumpMs = Math.abs(ms - msOf(time) - (this.origins.get(node) ?? 0))
    this.jumpsMs.set(node, Math.max(jumpMs, this.jumpsMs.get(node) ?? 0))
    const round =
      op === 'BEGIN' || op === 'ACCEPT'
        ? this.rounds.offer(JSON.stringify([line['epoch'], line['pn'], line['lastCommitted']]), {
            acceptedMs: new Map(),
          })
        : action === 'Commit'
          ? this.lastBegun.get(node)
          : undefined
    if (round === undefined) return
    if (op === 'BEGIN') {
      round.begun ??= { leader: node, ms }
      this.lastBegun.set(node, round)
    } else if (op === 'ACCEPT') round.acceptedMs.set(node, ms)
    else round.committedMs ??= ms
    this.measure(round)
  }

  /**
   * Each monitor's clock relative to that of the first leader, with `marginMs` added to its error. The error is infinite for a monitor that
   * took part in no round.
   */
  relate(marginMs: number): (name: string) => Clock {
    const edges = [...this.pairs.values()].flatMap(({ leader, peon, atLeastMs, atMostMs }) => {
      const [aheadMs, errorMs] = [(atLeastMs + atMostMs) / 2, Math.abs(atLeastMs - atMostMs) / 2]
      return [
        { from: leader, to: peon, aheadMs, errorMs },
        { from: peon, to: leader, aheadMs: -aheadMs, errorMs },
      ]
    })
    const clocks = new Map(edges.slice(0, 1).map(({ from }) => [from, { aheadMs: 0, errorMs: 0 }]))
    for (const [name, base] of clocks)
      for (const { from, to, aheadMs, errorMs } of edges)
        if (from === name && !clocks.has(to))
          clocks.set(to, { aheadMs: base.aheadMs + aheadMs, errorMs: base.errorMs + errorMs })
    const aheadOf = (name: string): number => clocks.get(name)?.aheadMs ?? 0
    // The rounds of another leader may show that a clock was different at another time.
    const contradictionMs = Math.max(
      0,
      ...[...this.pairs.values()].flatMap(({ leader, peon, atLeastMs, atMostMs }) => {
        const aheadMs = aheadOf(peon) - aheadOf(leader)
        return [atLeastMs - aheadMs, aheadMs - atMostMs]
      }),
    )
    return (name) => ({
      aheadMs: aheadOf(name),
      errorMs:
        marginMs +
        Math.max(clocks.get(name)?.errorMs ?? Infinity, contradictionMs, this.jumpsMs.get(name) ?? 0),
    })
  }

  private measure({ begun, committedMs, acceptedMs }: Round): void {
    if (begun === undefined || committedMs === undefined) return
    for (const [peon, ms] of acceptedMs) {
      const key = `${begun.leader} ${peon}`
      const { atLeastMs = -Infinity, atMostMs = Infinity } = this.pairs.get(key) ?? {}
      this.pairs.set(key, {
        leader: begun.leader,
        peon,
        atLeastMs: Math.max(atLeastMs, ms - committedMs),
        atMostMs: Math.min(atMostMs, ms - begun.ms),
      })
    }
  }
}
