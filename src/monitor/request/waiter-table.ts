/**
 * The waiting requests in the order in which they came, grouped by what they wait for: a change of the state tests each
 * condition once, however many requests wait for it.
 */
import { withEntry, withoutEntry } from '../../base/ordered.ts'
import { Table } from '../../base/table.ts'
import type { Request } from '../../service/contract.ts'
import { type LimitOption, RequestTable } from './request-table.ts'
import type { Condition, Waiter } from './state.ts'

interface Group {
  readonly until: Condition
  /** Numbers of the requests. */
  readonly numbers: Table<number, true>
}

interface Parts {
  readonly requests: RequestTable<number, Waiter>
  readonly groups: ReadonlyMap<string, Group>
}

const keyOf = (until: Condition): string => {
  const subject = 'service' in until ? until.service : 'of' in until ? until.of : ''
  const version = 'version' in until ? until.version : ''
  const confirmation = 'confirmation' in until ? ` ${until.confirmation}` : ''
  return `${until._tag} ${subject} ${version}${confirmation}`
}

export class WaiterTable {
  readonly size: number
  private readonly parts: Parts

  private constructor(parts: Parts) {
    this.parts = parts
    this.size = parts.requests.size
  }

  static readonly empty = new WaiterTable({ requests: RequestTable.empty(), groups: new Map() })

  /** For many at once, in their order. */
  static of(waiters: readonly Waiter[]): WaiterTable {
    const groups = new Map<
      string,
      { readonly until: Condition; readonly keys: (readonly [number, true])[] }
    >()
    for (const [i, { until }] of waiters.entries()) {
      const key = keyOf(until)
      const group = groups.get(key) ?? { until, keys: [] }
      groups.set(key, group)
      group.keys.push([i + 1, true])
    }
    return new WaiterTable({
      requests: RequestTable.of(waiters.map((waiter, i) => [i + 1, waiter] as const)),
      groups: new Map([...groups].map(([key, { until, keys }]) => [key, { until, numbers: Table.of(keys) }])),
    })
  }

  /** Whether all wait for a quorum, and none has come from a peon. */
  get isRestarted(): boolean {
    const { requests, groups } = this.parts
    return !requests.hasRouted && [...groups.values()].every(({ until }) => until._tag === 'Quorum')
  }

  values(): Iterable<Waiter> {
    return this.parts.requests.values()
  }

  /** The bytes of all requests under this limit. */
  bytesUnder(option: LimitOption): number {
    return this.parts.requests.bytesUnder(option)
  }

  /** One more: at `position` if that is free, else at the end. */
  with(waiter: Waiter, position?: number): WaiterTable {
    const { requests, groups } = this.parts
    const isFree = position !== undefined && requests.get(position) === undefined
    const number = isFree ? position : (requests.lastKey ?? 0) + 1
    const key = keyOf(waiter.until)
    const { numbers } = groups.get(key) ?? { numbers: Table.empty<number, true>() }
    return new WaiterTable({
      requests: requests.with(number, waiter),
      groups: withEntry(groups, key, { until: waiter.until, numbers: numbers.with(number, true) }),
    })
  }

  countOfSession(id: number): number {
    return this.parts.requests.countOfSession(id)
  }

  withoutSession(id: number): WaiterTable {
    return this.without(this.parts.requests.keysOfSession(id))
  }

  /** The oldest request whose condition holds. Every condition is tested. */
  first(
    holds: (until: Condition) => boolean,
  ): { readonly position: number; readonly request: Request } | undefined {
    let position = Infinity
    for (const { until, numbers } of this.parts.groups.values()) {
      const [oldest = Infinity] = holds(until) ? numbers.keys() : []
      position = Math.min(position, oldest)
    }
    const waiter = this.parts.requests.get(position)
    return waiter && { position, request: waiter.request }
  }

  without(numbers: readonly number[]): WaiterTable {
    let { requests, groups } = this.parts
    for (const number of numbers) {
      const waiter = requests.get(number)
      if (waiter === undefined) continue
      requests = requests.without(number)
      const key = keyOf(waiter.until)
      const group = groups.get(key)
      const left = group?.numbers.without(number)
      groups =
        left === undefined || left.size === 0
          ? withoutEntry(groups, key)
          : withEntry(groups, key, { until: waiter.until, numbers: left })
    }
    return numbers.length === 0 ? this : new WaiterTable({ requests, groups })
  }
}
