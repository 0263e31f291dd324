/**
 * Checks whether a Ceph quorum may have given clients the replies that they got.
 *
 * The guarantee: a write is acknowledged when every member of the quorum has it on disk, and a member gives up its lease
 * before it accepts a write. So after the acknowledgement, no member of that quorum serves a read with an older value. A
 * client library repeats a request when its monitor dies, so a write may be applied more than once, but only between its
 * sending and its acknowledgement. Hence, if each value is written by only one request:
 *
 *   - a read returns a value that a client had begun to write and that was not certainly overwritten: no other write of
 *     the key began after the value's acknowledgement and was acknowledged, or read by a client, before the read began;
 *   - a read returns nothing only while no write of the key is known to be done.
 *
 * Leases allow one exception: a running monitor that is not in a new quorum, and has not noticed this yet, may still
 * serve reads for at most mon_lease seconds. The caller of `staleReads` decides whether there was such a monitor.
 */

/** Seconds on a clock that all clients share. */
interface Interval {
  readonly from: number
  readonly to: number
}

export interface Write extends Interval {
  readonly op: 'write'
  readonly key: string
  readonly value: string
  readonly code: number
  readonly text: string
}

export interface Read extends Interval {
  readonly op: 'read'
  readonly key: string
  readonly value: string | null
  readonly code: number
  readonly text: string
}

/** The creation of an object that must exist for ever once it is acknowledged; `result` is the reply to the client. */
export interface Make extends Interval {
  readonly op: 'make'
  readonly kind: string
  readonly name: string
  readonly result: string
  readonly code: number
  readonly text: string
}

export interface Login extends Interval {
  readonly op: 'login'
  readonly id: string
}

export type Line = Write | Read | Make | Login

export interface StaleRead {
  readonly read: Read
  /** The write that had certainly overwritten the value before the read began. */
  readonly by: Write
}

export const parseHistory = (text: string): readonly Line[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Line)

/** Requests that failed: no monitor of a quorum has a reason to refuse any of them. */
export const refusals = (lines: readonly Line[]): readonly Line[] =>
  lines.filter((line) => line.op !== 'login' && line.code !== 0)

/** Reads of values that no client had begun to write. */
export const inventedReads = (lines: readonly Line[]): readonly Read[] => {
  const begun = new Map(writesOf(lines).map((write) => [`${write.key} ${write.value}`, write.from]))
  return readsOf(lines).filter(
    ({ key, value, to }) => value !== null && !((begun.get(`${key} ${value}`) ?? Infinity) <= to),
  )
}

/** Reads of values that were overwritten before the read began. */
export const staleReads = (lines: readonly Line[]): readonly StaleRead[] => {
  const written = new Map(writesOf(lines).map((write) => [`${write.key} ${write.value}`, write]))
  const newest = newestByKey(lines)
  return readsOf(lines).flatMap((read) => {
    const by = newest.get(read.key)?.(read.from)
    if (by === undefined) return []
    // Every write is newer than no value.
    const over = read.value === null ? -Infinity : written.get(`${read.key} ${read.value}`)?.to
    return over !== undefined && over < by.from ? [{ read, by }] : []
  })
}

type Newest = (time: number) => Write | undefined

/** For each key, finds the write that began last among those known to be done before a given time. */
const newestByKey = (lines: readonly Line[]): ReadonlyMap<string, Newest> => {
  // A write is done when it is acknowledged or when a client has read it, whichever is first.
  const doneAt = new Map<string, number>()
  for (const line of [...writesOf(lines), ...readsOf(lines)]) {
    const name = `${line.key} ${line.value ?? ''}`
    doneAt.set(name, Math.min(line.to, doneAt.get(name) ?? Infinity))
  }
  const keys = new Map<string, { readonly write: Write; readonly done: number }[]>()
  for (const write of writesOf(lines)) {
    const done = doneAt.get(`${write.key} ${write.value}`) ?? write.to
    const before = keys.get(write.key)
    if (before === undefined) keys.set(write.key, [{ write, done }])
    else before.push({ write, done })
  }
  return new Map([...keys].map(([key, writes]) => [key, newestOf(writes.sort((a, b) => a.done - b.done))]))
}

const newestOf = (ascending: readonly { readonly write: Write; readonly done: number }[]): Newest => {
  const newest: Write[] = []
  for (const { write } of ascending) {
    const last = newest.at(-1)
    newest.push(last !== undefined && last.from > write.from ? last : write)
  }
  return (time) => {
    let low = 0
    let high = ascending.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (ascending[middle]!.done < time) low = middle + 1
      else high = middle
    }
    return newest[low - 1]
  }
}

/** Ids that two clients were given although they must be unique: those of connections and OSDs. */
export const idsAssignedTwice = (lines: readonly Line[]): readonly string[] => {
  const given = lines.flatMap((line) => {
    if (line.op === 'login') return [`login ${line.id}`]
    return line.op === 'make' && line.kind === 'osd' ? [`osd ${line.result.trim()}`] : []
  })
  const seen = new Set<string>()
  return given.filter((one) => seen.size === seen.add(one).size)
}

export const makesOf = (lines: readonly Line[], kind: string): readonly Make[] =>
  lines.filter((line): line is Make => line.op === 'make' && line.kind === kind && line.code === 0)

const writesOf = (lines: readonly Line[]): readonly Write[] =>
  lines.filter((line): line is Write => line.op === 'write')

const readsOf = (lines: readonly Line[]): readonly Read[] =>
  lines.filter((line): line is Read => line.op === 'read')
