/**
 * A table of pending requests in the order of their keys: requests that wait on this monitor, or that were forwarded to the leader or the
 * manager. The table maintains their size, in total and for each cephx key, and an index by session, so that no change needs a scan.
 */
import { keyIdOf } from '#base/shared-limit.ts'
import { Table } from '#base/table.ts'
import type { Request, Session } from '#service/contract.ts'

/** The options that limit the memory of requests: one for clients, one for daemons. */
export type LimitOption = 'mon_client_bytes' | 'mon_daemon_bytes'

/** Returns the option whose limit applies to a request; undefined for this monitor's own requests. */
export const limitOptionOf = ({ session }: Pick<Request, 'session'>): LimitOption | undefined => {
  if (session.id < 0 && !session.isRouted) return undefined
  return session.sender.kind === 'client' ? 'mon_client_bytes' : 'mon_daemon_bytes'
}

/**
 * The requests of sessions are counted in four totals: those of clients and of daemons, each either direct or forwarded by a peon.
 * Totals have the numbers 0 to 3, and the sums of single keys negative numbers.
 */
const TOTALS = 4
const totalNumber = (option: LimitOption, isRouted: boolean): number =>
  (option === 'mon_client_bytes' ? 0 : 1) + (isRouted ? 2 : 0)

export const keyOf = (session: Session): number => keyIdOf(session.identity.entityName)

/** What a forwarded request counts besides its size. This limits their number, as `requestsMax` does for direct requests. */
export const ROUTED_OVERHEAD_BYTES = 1024

export const bytesOf = ({ raw }: Request): number =>
  raw === undefined ? 0 : raw.front.length + raw.middle.length + raw.data.length

/** By the number of a total or of a key's sum; sums of 0 are absent. */
type Bytes = Table<number, number>

interface Parts<K extends number | bigint, V> {
  readonly entries: Table<K, V>
  /** Session id → the keys of its requests. */
  readonly sessions: Table<number, Table<K, true>>
  readonly bytes: Bytes
}

export class RequestTable<K extends number | bigint, V extends { readonly request: Request }> {
  readonly size: number
  private readonly parts: Parts<K, V>

  private constructor(parts: Parts<K, V>) {
    this.parts = parts
    this.size = parts.entries.size
  }

  static empty<K extends number | bigint, V extends { readonly request: Request }>(): RequestTable<K, V> {
    return new RequestTable<K, V>({
      entries: Table.empty(),
      sessions: Table.empty(),
      bytes: Table.empty(),
    })
  }

  /** Builds a table from many requests at once. */
  static of<K extends number | bigint, V extends { readonly request: Request }>(
    entries: readonly (readonly [K, V])[],
  ): RequestTable<K, V> {
    const keys = new Map<number, (readonly [K, true])[]>()
    const bytes = new Map<number, number>()
    for (const [key, { request }] of entries) {
      keys.getOrInsert(request.session.id, []).push([key, true])
      for (const sum of sumsOf(request.session)) bytes.set(sum, (bytes.get(sum) ?? 0) + weightOf(request))
    }
    const sessions = Table.of([...keys].map(([id, sessionKeys]) => [id, Table.of(sessionKeys)] as const))
    return new RequestTable<K, V>({ entries: Table.of(entries), sessions, bytes: Table.of(bytes) })
  }

  get lastKey(): K | undefined {
    return this.parts.entries.lastKey
  }

  lastKeyBelow(limit: K): K | undefined {
    return this.parts.entries.lastKeyBelow(limit)
  }

  /** Whether any request was forwarded by a peon. Only the first session is checked, because routed sessions have the lowest ids. */
  get hasRouted(): boolean {
    const [key] = this.parts.sessions.values().next().value?.keys() ?? []
    return key !== undefined && this.get(key)?.request.session.isRouted === true
  }

  get(key: K): V | undefined {
    return this.parts.entries.get(key)
  }

  /** The values in order, from the key `first` on if it is given. */
  values(first?: K): Iterable<V> {
    return this.parts.entries.values(first)
  }

  [Symbol.iterator](): Iterator<[K, V]> {
    return this.parts.entries.entries()
  }

  /** Returns the total size of the direct, or else the forwarded, requests that count towards the limit `option`. */
  bytesUnder(option: LimitOption, isRouted = false): number {
    return this.parts.bytes.get(totalNumber(option, isRouted)) ?? 0
  }

  get totalBytes(): number {
    return [...this.parts.bytes.values(0)].reduce((sum, bytes) => sum + bytes, 0)
  }

  /** Returns the part of the total of `session` that was sent with its key. */
  bytesOfKey(session: Session): number {
    const [, sum] = sumsOf(session)
    return sum === undefined ? 0 : (this.parts.bytes.get(sum) ?? 0)
  }

  with(key: K, value: V): RequestTable<K, V> {
    const { entries, sessions, bytes } = this.without(key).parts
    const { id } = value.request.session
    return new RequestTable({
      entries: entries.with(key, value),
      sessions: sessions.with(id, (sessions.get(id) ?? Table.empty<K, true>()).with(key, true)),
      bytes: withBytesOf(bytes, value.request, 1),
    })
  }

  /** Removes a request. Returns the same table if `key` is absent. */
  without(key: K): RequestTable<K, V> {
    const { entries, sessions, bytes } = this.parts
    const request = entries.get(key)?.request
    if (request === undefined) return this
    const { id } = request.session
    const remainingKeys = sessions.get(id)?.without(key)
    return new RequestTable({
      entries: entries.without(key),
      sessions:
        remainingKeys === undefined || remainingKeys.size === 0
          ? sessions.without(id)
          : sessions.with(id, remainingKeys),
      bytes: withBytesOf(bytes, request, -1),
    })
  }

  countOfSession(id: number): number {
    return this.parts.sessions.get(id)?.size ?? 0
  }

  /** The keys of a session's requests. */
  keysOfSession(id: number): readonly K[] {
    return [...(this.parts.sessions.get(id)?.keys() ?? [])]
  }

  /** Removes a session's requests. Returns the same table if the session has none. */
  withoutSession(id: number): RequestTable<K, V> {
    return this.keysOfSession(id).reduce<RequestTable<K, V>>((table, key) => table.without(key), this)
  }
}

const sumsOf = (session: Session): readonly [] | readonly [total: number, ofKey: number] => {
  const option = limitOptionOf({ session })
  if (option === undefined) return []
  const total = totalNumber(option, session.isRouted)
  return [total, -1 - (TOTALS * keyOf(session) + total)]
}

const weightOf = (request: Request): number =>
  bytesOf(request) + (request.session.isRouted ? ROUTED_OVERHEAD_BYTES : 0)

const withBytesOf = (bytes: Bytes, request: Request, sign: 1 | -1): Bytes => {
  let next = bytes
  for (const sum of sumsOf(request.session)) {
    const value = (next.get(sum) ?? 0) + sign * weightOf(request)
    next = value === 0 ? next.without(sum) : next.with(sum, value)
  }
  return next
}
