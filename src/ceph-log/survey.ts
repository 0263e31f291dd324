/**
 * The first reading of a monitor's log: whose it is, which ranks the addresses have, and which part has enough detail.
 */
import { endpointsIn, isProcessStart, leaseEndIn, microsecondsOf, type Entry, type EntryOf } from './entry.ts'

/** The options that a log needs, and their levels. */
export const LEVELS = { debug_mon: 10, debug_paxos: 10, debug_ms: 1 } as const

type Option = keyof typeof LEVELS

const OPTION_OF: Readonly<Record<Entry['_tag'], Option>> = {
  Sent: 'debug_ms',
  Received: 'debug_ms',
  Messenger: 'debug_ms',
  Monitor: 'debug_mon',
  Election: 'debug_mon',
  Paxos: 'debug_paxos',
}
const OPTION_COUNT = Object.keys(LEVELS).length

/** A lease in a log. Units: microseconds since 1970. */
interface LoggedLease {
  readonly end: number
  readonly loggedAt: number
}

/** The number of monitors in a line that shows the monmap. Source: ceph src/mon/MonMap.cc MonMap::print_summary. */
export const monmapSizeIn = ({ text }: EntryOf<'Monitor'>): number | undefined => {
  const size = /^monmap (?:is )?e\d+: (\d+) mons at /.exec(text)?.[1]
  return size === undefined ? undefined : Number(size)
}

export class Survey {
  name: string | undefined
  rank: number | undefined
  /** The number of monitors, if the log shows a monmap. */
  size: number | undefined
  /** The rank at each `IP:PORT` from which a message has come. */
  readonly ranks = new Map<string, number>()
  /** The addresses to which proposals were sent. */
  readonly voters = new Set<string>()
  isClassic = true
  /** The first lease, if the detail begins in the middle of a process's life. */
  firstLease: LoggedLease | undefined
  /** The number of the first entry with enough detail. */
  begin: number | undefined
  private count = 0
  /** The number of the last entry that each option has caused. */
  private readonly lastOf = new Map<string, number>()
  /** The start of a process, while it has done nothing that could be missing. */
  private start: number | undefined
  private hasStarted = false

  take(entry: Entry): void {
    const option = OPTION_OF[entry._tag]
    if (entry.level >= LEVELS[option]) this.lastOf.set(option, this.count)
    if (entry._tag === 'Paxos') this.paxos(entry)
    if (this.begin === undefined && this.lastOf.size === OPTION_COUNT) {
      this.begin = this.start ?? this.count
      this.hasStarted = this.start !== undefined
    }
    this.count++
    if ('name' in entry) this.name ??= entry.name
    if (this.begin !== undefined) this.detail(entry)
  }

  /** The options that were never high enough. */
  lacking(): readonly string[] {
    return Object.keys(LEVELS).filter((option) => !this.lastOf.has(option))
  }

  /** The number of the last entry with enough detail. */
  end(): number {
    return Math.min(...this.lastOf.values())
  }

  private paxos(entry: EntryOf<'Paxos'>): void {
    if (isProcessStart(entry)) [this.start, this.hasStarted] = [this.count, true]
    else if (entry.phase === 'leader' || entry.phase === 'peon') this.start = undefined
    if (this.begin === undefined || this.hasStarted || this.firstLease !== undefined) return
    const end = leaseEndIn(entry)
    if (end !== undefined) this.firstLease = { end, loggedAt: microsecondsOf(entry.time) }
  }

  private detail(entry: Entry): void {
    if ('rank' in entry && entry.rank >= 0) this.rank ??= entry.rank
    if (entry._tag === 'Monitor') this.size ??= monmapSizeIn(entry)
    else if (entry._tag === 'Received' && entry.message !== undefined)
      for (const endpoint of endpointsIn(entry.address))
        this.ranks.set(endpoint, this.ranks.get(endpoint) ?? entry.from)
    else if (entry._tag === 'Sent' && entry.message.fields['kind'] === 'propose') this.voters.add(entry.to)
    // Source: ceph src/mon/ElectionLogic.cc defer, propose_connectivity_handler.
    else if (entry._tag === 'Election' && /^defer to \d+, disallowed|^propose from rank=/.test(entry.text))
      this.isClassic = false
  }
}

/** What the logs of all monitors show together. */
export interface LoggedQuorum {
  readonly size: number
  readonly ranks: ReadonlyMap<string, number>
  readonly isClassic: boolean
  /** The first lease from which on all logs have enough detail; undefined when each begins with its process. */
  readonly commonLease: LoggedLease | undefined
}

export const quorumOf = (surveys: readonly Survey[]): LoggedQuorum => {
  const ranks = new Map(surveys.flatMap((survey) => [...survey.ranks]))
  const least = surveys.flatMap(({ rank = 0, voters }) => [rank, voters.size])
  return {
    size: surveys.find(({ size }) => size !== undefined)?.size ?? Math.max(...least, ...ranks.values()) + 1,
    ranks,
    isClassic: surveys.every(({ isClassic }) => isClassic),
    commonLease: surveys.flatMap(({ firstLease }) => firstLease ?? []).sort((a, b) => b.end - a.end)[0],
  }
}
