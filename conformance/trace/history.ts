/** What the entries so far have shown of the cluster, as far as their order and their translation for TLC depend on it. */
import type { TraceLine } from '#consensus/trace/line.ts'
import { indexesByRank, UNTRACED } from '#consensus/trace/ranks.ts'
import { Recent } from './entry.ts'
import { type Tla, tlaValues } from './tla.ts'

/** A monitor that is further behind needs a full sync, which copies only the newest values. */
export const VERSIONS_KEPT = 20_000

/** The election epoch and the Paxos version of a message. */
export type Moment = readonly [epoch: number, version: number]

export const ANY_MOMENT: Moment = [Infinity, Infinity]

export class Monitor {
  /** Its number in the specification. */
  readonly index: number
  /** What precedes its next line of Paxos. */
  follows: 'gap' | 'crash' | 'lines' = 'gap'
  /** Whether its election has had a line since the last gap. */
  isElectionKnown = false
  /** Its trace may lack the messages that it has sent up to this moment. */
  horizon = ANY_MOMENT
  recordsEffects = false
  lastCommitted = 0
  /** The epoch of the newest monmap in its log at its last vote; undefined if that is not known. */
  storedMonmapEpoch: number | undefined

  constructor(index: number) {
    this.index = index
  }

  mayHaveSent([epoch, version]: Moment): boolean {
    return epoch < this.horizon[0] || (epoch === this.horizon[0] && version <= this.horizon[1])
  }
}

export class History {
  readonly monitors: Monitor[] = []
  /** The newest version that is committed. */
  newest = 0
  /** Whether the traces are known to lack anything so far. */
  isPartial = false
  /** By version: the first value that was shown as committed. */
  readonly values = new Recent<number, string>(VERSIONS_KEPT)
  /** By version: the oldest version that the first store to reach it has kept. */
  readonly firsts = new Recent<number, number>(VERSIONS_KEPT)
  private readonly byName = new Map<string, Monitor>()
  private readonly traced: ReadonlyMap<string, number>

  constructor(names: readonly string[]) {
    this.traced = new Map(names.map((name) => [name, this.monitor(name).index]))
  }

  monitor(name: string): Monitor {
    const known = this.byName.get(name)
    if (known !== undefined) return known
    const monitor = new Monitor(this.monitors.length)
    this.monitors.push(monitor)
    this.byName.set(name, monitor)
    return monitor
  }

  /** The index of each rank of the line's monmap. Monitors without a trace get one too. */
  indexes(line: TraceLine): readonly number[] {
    return indexesByRank(line, this.traced).map((index, rank) =>
      index === UNTRACED ? this.monitor(line.monmap?.ranks[rank] ?? '').index : index,
    )
  }

  /** The committed values of those versions for which one is known. */
  log(versions: Iterable<number>): Tla {
    const values = [...new Set(versions)].map((version) => [version, this.values.get(version)] as const)
    return tlaValues(values.filter(([, value]) => value !== undefined))
  }
}
