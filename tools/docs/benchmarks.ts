/** The benchmarks that docs/reference/figures.md describes: the command and the method of each. */
import { SHORT_SILENCE } from '../bench/contender.ts'
import { SHORT_LEASE, TIMER_SETS } from '../bench/pause/timers.ts'
import { code, table } from './markdown.ts'

export interface Benchmark {
  readonly name: string
  readonly title: string
  readonly command: string
  readonly about: string
  /** A file in docs/reference/. */
  readonly plot?: string
  readonly isPlotOnly?: true
  /** Markdown that follows the tables. */
  readonly appendix?: string
}

const SHORT_TIMERS = `### Short timers

They apply to all daemons and clients, and to both kinds of monitors, whose timers for elections and leases keep their defaults.
[Troubleshooting](../troubleshooting.md#long-pauses-of-io) states their risk.

${table(
  ['option', 'seconds'],
  Object.entries(TIMER_SETS.short).map(([name, seconds]) => [code(name), String(seconds)]),
)}`

const settingsText = (settings: Readonly<Record<string, number>>): string =>
  Object.entries(settings)
    .map(([name, seconds]) => code(`${name} = ${seconds}`))
    .join(', ')

export const SHORT_LEASE_TEXT = settingsText(SHORT_LEASE)
export const SHORT_SILENCE_TEXT = settingsText(SHORT_SILENCE)

export const bench = (args: string): string => `make bench ARGS="--rows ${args}"`

export const BENCHMARKS: readonly Benchmark[] = [
  {
    name: 'commands',
    title: 'Pauses of commands',
    command: bench('commands --runs 5'),
    about:
      'Two clients of librados begin at each of three monitors, and set keys with pauses of 5 ms. A trial shows the longest time in ' +
      'which no write is acknowledged. It has a new quorum, and its fault lasts for 2 s, or until writes resume. The return of the ' +
      'failed monitor is part of the trial. "All killed and started" counts from the start of the processes. A pause of ceph-mon is ' +
      'sometimes longer by its `mon_election_timeout`. A short silence notices a hang sooner, but shorter stalls then cause a failover too.',
  },
  {
    name: 'pause',
    title: 'Pauses of I/O',
    command: bench(
      "'pause, (default.*OSD and the leader|short.*OSD and the leader hang)' --trials 5 --jobs 1",
    ),
    about:
      'Each program has its own cluster of Ceph 20, with three monitors and four OSDs. A client of ' +
      'librados writes to all eight PGs of a pool at once, and a trial shows the longest such write. Killed processes get SIGKILL. Those ' +
      'that hang get SIGSTOP, and answer as little as after a loss of power; the other OSDs then wait for `osd_heartbeat_grace`, under ' +
      'every monitor. Before each trial, the client moves ' +
      'to the next monitor, and the daemons to random ones, which are the same for all programs. Monclave forgets each stall before ' +
      'the next trial. In the timelines of the worst trials, the bars of each row have their own scale.',
    plot: 'pause.svg',
    appendix: SHORT_TIMERS,
  },
  {
    name: 'quorum',
    title: 'A quorum',
    command: bench('quorum --runs 5'),
    about:
      'Each figure is the median of five runs, each with a new quorum. Clients use librados. A write is a `config-key set`, ' +
      'acknowledged when a quorum has it on disk. Three monitors share one machine and its disk. The default ceph-mon creates pools ' +
      'slowly because of its `paxos_propose_interval` of one second. The bytes on disk are those of 1,000 writes, with their compactions. For the memory, a new quorum gets its writes from 100 clients, as ' +
      "fast as it accepts them. Private memory is `RssAnon`. Resident memory also counts the program's files, which the monitors of " +
      'one machine share.',
    plot: 'figures.svg',
  },
  {
    name: 'daily',
    title: 'The daily work of a large cluster',
    command: bench('daily --runs 5'),
    about:
      'These are the most expensive operations of one monitor, in the CPU time of all its threads but those of RocksDB. Both programs get ' +
      'copies of one generated store, with 41,000 PGs, 8,000 upmaps, 5,000 entities, 20,000 config keys and 10,000 blocklist ' +
      'entries. Each operation runs once in each of five new processes, so Monclave also pays for compiling its code. In parentheses ' +
      'is the further time of the threads in which ceph-mon maps all PGs and checks all upmaps after an epoch. The last column ' +
      "counts it, because Ceph's client waits for these threads.",
  },
  {
    name: 'sweep',
    title: 'Simulated faults of each length',
    command: 'make sweep',
    about:
      'A client of a healthy monitor writes, with pauses of 0.5 s, and is _blocked_ in writes of over a second. The share is counted ' +
      'after the time for a first failover. A fault repeats after its _gap_. In an _outage_, a monitor reaches only clients; in the ' +
      "rows _link_, it loses one peon. _Loss_ is the share of its incoming packets. The model of ceph-mon is Monclave with Ceph's leases and timers, without heartbeats and the pre-vote, and it " +
      'stands still during each fsync. ' +
      'A cell is worse if the share is over 10 points higher, or the longest wait over 2 s ' +
      'longer, with two of three seeds. [These cells have known causes](../guarantees.md#where-ceph-does-better).',
    plot: 'sweep.svg',
    isPlotOnly: true,
  },
]

/** The benchmarks without a table on the page. */
export const OTHERS: readonly (readonly [name: string, subject: string])[] = [
  ['pause', 'more pauses of I/O: a lost MDS, a rolling reboot, a lost site in stretch mode'],
  ['model', 'the model of ceph-mon in the simulated faults above, beside the real one'],
  ['disaster', 'the recovery of 1,000 simulated OSDs from a power failure'],
  ['soak', 'an hour under load'],
  ['costs', 'bytes written to disk, a vault’s first copy, a restore, CPU time beside daemons'],
  ['fixture', 'the start, the reset and the stop of a cluster for a test'],
  ['steps', 'the slowest event handlers when a large cluster fails'],
]
