/**
 * The first pass over a monitor's log. It finds the monitor's name, the rank at each address, and the detailed part of the log: the part
 * that was written with sufficient debug levels.
 */
import {
  parseEndpoints,
  isProcessStart,
  parseLeaseExpiry,
  parseMicroseconds,
  type Entry,
  type EntryOf,
} from './entry.ts'

/** The minimum debug levels with which a log must have been written. */
export const DEBUG_LEVELS = { debug_mon: 10, debug_paxos: 10, debug_ms: 1 } as const

type Option = keyof typeof DEBUG_LEVELS

const DEBUG_OPTION_BY_TAG: Readonly<Record<Entry['_tag'], Option>> = {
  Sent: 'debug_ms',
  Received: 'debug_ms',
  Messenger: 'debug_ms',
  Monitor: 'debug_mon',
  Election: 'debug_mon',
  Paxos: 'debug_paxos',
}
const OPTION_COUNT = Object.keys(DEBUG_LEVELS).length

/** A lease in a log. Units: microseconds since 1970. */
interface LoggedLease {
  readonly end: number
  readonly loggedAt: number
}

/** The number of monitors in a line that shows the monmap. Source: ceph src/mon/MonMap.cc MonMap::print_summary. */
export const parseMonmapSize = ({ text }: EntryOf<'Monitor'>): number | undefined => {
  const size = /^monmap (?:is )?e\d+: (\d+) mons at /.exec(text)?.[1]
  return size === undefined ? undefined : Number(size)
}

export class Survey {
  name: string | undefined
  rank: number | undefined
  /** The number of monitors at the start of the detailed part, inferred from the lines up to the first logged monmap. */
  size = 0
  /** When the detailed part begins. Units: microseconds since 1970. */
  beginTime = Infinity
  /** Maps the `IP:PORT` of each sender to its rank. */
  readonly ranks = new Map<string, number>()
  isClassic = true
  /** The first lease, if the process was already running when the detailed part began. */
  firstLease: LoggedLease | undefined
  /** The index of the first entry of the detailed part. */
  detailedBeginIndex: number | undefined
  private count = 0
  /** The addresses to which election proposals were sent. */
  private readonly voters = new Set<string>()
  private hasMonmap = false
  /** For each debug option, the index of the last entry that has the required level. */
  private readonly lastIndexByOption = new Map<string, number>()
  /** The index of the entry that marks the process start; reset to undefined once the monitor becomes leader or peon. */
  private processStartIndex: number | undefined
  private sawProcessStart = false

  addEntry(entry: Entry): void {
    const option = DEBUG_OPTION_BY_TAG[entry._tag]
    if (entry.level >= DEBUG_LEVELS[option]) this.lastIndexByOption.set(option, this.count)
    if (entry._tag === 'Paxos') this.takePaxosEntry(entry)
    if (this.detailedBeginIndex === undefined && this.lastIndexByOption.size === OPTION_COUNT) {
      this.detailedBeginIndex = this.processStartIndex ?? this.count
      this.beginTime = parseMicroseconds(entry.time)
      this.sawProcessStart = this.processStartIndex !== undefined
    }
    this.count++
    if ('name' in entry) this.name ??= entry.name
    if (this.detailedBeginIndex !== undefined) this.takeDetailed(entry)
  }

  /** The debug options that never had the required level. */
  missingOptions(): readonly string[] {
    return Object.keys(DEBUG_LEVELS).filter((option) => !this.lastIndexByOption.has(option))
  }

  /** The index of the last entry of the detailed part. */
  end(): number {
    return Math.min(...this.lastIndexByOption.values())
  }

  private takePaxosEntry(entry: EntryOf<'Paxos'>): void {
    if (isProcessStart(entry)) [this.processStartIndex, this.sawProcessStart] = [this.count, true]
    else if (entry.phase === 'leader' || entry.phase === 'peon') this.processStartIndex = undefined
    if (this.detailedBeginIndex === undefined || this.sawProcessStart || this.firstLease !== undefined) return
    const end = parseLeaseExpiry(entry)
    if (end !== undefined) this.firstLease = { end, loggedAt: parseMicroseconds(entry.time) }
  }

  private takeDetailed(entry: Entry): void {
    if ('rank' in entry && entry.rank >= 0) this.rank ??= entry.rank
    if (!this.hasMonmap) this.updateSize(entry)
    if (entry._tag === 'Received' && entry.message !== undefined)
      for (const endpoint of parseEndpoints(entry.address))
        this.ranks.set(endpoint, this.ranks.get(endpoint) ?? entry.from)
    // Source: ceph src/mon/ElectionLogic.cc defer, propose_connectivity_handler.
    else if (entry._tag === 'Election' && /^defer to \d+, disallowed|^propose from rank=/.test(entry.text))
      this.isClassic = false
  }

  // Raises `size` to fit the ranks seen so far. The first logged monmap is not sufficient: a monitor may just have been removed from it.
  private updateSize(entry: Entry): void {
    const monmapSize = entry._tag === 'Monitor' ? parseMonmapSize(entry) : undefined
    if (entry._tag === 'Sent' && entry.message.fields['kind'] === 'propose') this.voters.add(entry.to)
    const senderRank = entry._tag === 'Received' && entry.message !== undefined ? entry.from : 0
    this.size = Math.max(
      this.size,
      monmapSize ?? 0,
      1 + Math.max(senderRank, this.rank ?? 0, this.voters.size),
    )
    this.hasMonmap = monmapSize !== undefined
  }
}

/** The facts about the cluster that are derived from the logs of all monitors. */
export interface LoggedQuorum {
  readonly size: number
  readonly ranks: ReadonlyMap<string, number>
  readonly isClassic: boolean
  /** The first lease that lies in the detailed part of every log; undefined when every log begins with the start of its process. */
  readonly commonLease: LoggedLease | undefined
}

export const combineSurveys = (surveys: readonly Survey[]): LoggedQuorum => {
  // If the monmap changes during the logs, the oldest monmap is used.
  const newestFirst = surveys.toSorted((a, b) => b.beginTime - a.beginTime)
  const sizes = surveys.filter(({ firstLease }) => firstLease !== undefined).map(({ size }) => size)
  return {
    size: Math.max(newestFirst.at(-1)?.size ?? 0, ...sizes, ...surveys.map(({ rank = 0 }) => rank + 1)),
    ranks: new Map(newestFirst.flatMap(({ ranks }) => [...ranks])),
    isClassic: surveys.every(({ isClassic }) => isClassic),
    commonLease: surveys.flatMap(({ firstLease }) => firstLease ?? []).sort((a, b) => b.end - a.end)[0],
  }
}
