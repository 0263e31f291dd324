/** What TLC judges: the steps and effects of a monitor in their order, with a mark wherever some are missing. */
import type { TraceLine } from '#consensus/trace/line.ts'
import type { EffectLine } from './effect/read.ts'

/** A checkpoint or the start of a process follows. With `ofEffects`, the steps go on, and only their effects are missing. */
export interface Gap {
  readonly node: string
  readonly action: 'Gap'
  readonly ofEffects?: boolean
}

export type Entry = TraceLine | EffectLine | Gap

/** The entries of each monitor, by name. A stream may end anywhere. */
export type Streams = ReadonlyMap<string, AsyncIterable<Entry> | Iterable<Entry>>

export const isStep = (entry: Entry): entry is TraceLine => 'machine' in entry
export const isGap = (entry: Entry): entry is Gap => entry.action === 'Gap'
export const isEffect = (entry: Entry): entry is EffectLine => !isStep(entry) && !isGap(entry)

/** An entry depends on one of another monitor that has not been taken. */
export interface Wait {
  /** Whether the traces may lack that entry. */
  readonly mayBeMissing: boolean
  /** The Paxos version at which it happened, plus a fraction for its place in the round. */
  readonly position: number
}

/** A map that keeps at least the `count` entries that were set last, and at most twice as many. */
export class Recent<K, V> {
  private readonly count: number
  private newer = new Map<K, V>()
  private older = new Map<K, V>()

  constructor(count: number) {
    this.count = count
  }

  get(key: K): V | undefined {
    return this.newer.get(key) ?? this.older.get(key)
  }

  set(key: K, value: V): V {
    if (this.newer.size >= this.count) [this.older, this.newer] = [this.newer, new Map<K, V>()]
    this.newer.set(key, value)
    return value
  }

  /** The first value that was offered for the key. */
  offer(key: K, value: V): V {
    return this.get(key) ?? this.set(key, value)
  }
}
