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
  /** With `shown`: the headings of tables that precede the joined one, as they are. */
  readonly separate?: RegExp
  /** The headings of tables with the same rows, which are shown as one. */
  readonly shown?: RegExp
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
      'sometimes longer by its `mon_election_timeout`. etcd, in version 3.4.23, commits with a majority, and monitors with their whole quorum. etcd has ' +
      'its default timeouts; its clients use gRPC from Node.js, do not authenticate, and retry after 0.1 s, and its failed member does not return.',
  },
  {
    name: 'lease-commands',
    title: 'Pauses of commands with a short silence',
    command: bench("'lease: commands' --trials 5"),
    about:
      'These are the faults of [the first table](#pauses-of-commands), with both programs tuned for a fast failover. A shorter silence ' +
      'notices a hang sooner, but shorter stalls then cause a failover too.',
  },
  {
    name: 'pause',
    title: 'Pauses of I/O',
    command: bench('pause --trials 5'),
    about:
      'Each program has its own cluster of Ceph 20, with three monitors, four OSDs, and an active and a standby MDS. A client of ' +
      'librados writes to all eight PGs of a pool at once, and a trial shows the longest such write. In the rows of the MDS, a client ' +
      'of libcephfs creates a directory and calls fsync. Killed processes get SIGKILL. Those that hang get SIGSTOP, and answer as little ' +
      "as after a loss of power. A reboot stops a host's OSD and monitor with SIGTERM, and includes their return. In stretch mode there " +
      'are five monitors, and the two sites are lost in turn, each with two monitors and two OSDs. Before each trial, the client moves ' +
      'to the next monitor, and the daemons to random ones, which are the same for all programs. Monclave forgets each stall before ' +
      'the next trial. The table has ten of the 18 rows that the command measures. The two rows of a killed OSD ran alone, those of ' +
      "the reboot and the killed site together, and the others, which wait for Ceph's timers, four at a time. A killed OSD is reported " +
      'by its peers after either 0.04 or 0.24 s, under every monitor, and that decides the first row. An MDS that is lost with the ' +
      'leader gets [a longer grace period](../troubleshooting.md#long-pauses-of-io). In the timelines of the worst trials, the bars of ' +
      'each row have their own scale.',
    plot: 'pause.svg',
    appendix: SHORT_TIMERS,
  },
  {
    name: 'lease-cost',
    title: 'What a short lease costs',
    command: bench("'lease: cost' --trials 5 --jobs 4"),
    about:
      'No monitor fails here, so every election is needless. The method is that of [lasting faults](#lasting-faults), but only the ' +
      'four cases of a row run at the same time, beside six other monitors. In the first row they overload ' +
      'the two cores, and the waits are queues of writes, which vary much between runs. ' +
      'A short lease can also help: it leaves out a peon with a very slow disk, for which the others wait. libfaketime shifts the ' +
      'clock. Whether reads are stale is not measured.',
  },
  {
    name: 'quorum',
    title: 'A quorum',
    command: bench('quorum --runs 5'),
    about:
      'Each figure is the median of five runs, each with a new quorum. Clients use librados. A write is a `config-key set`, ' +
      'acknowledged when a quorum has it on disk. Three monitors share one machine and its disk. The default ceph-mon creates pools ' +
      'slowly because of its `paxos_propose_interval` of one second. For the memory, a new quorum gets its writes from 100 clients, as ' +
      "fast as it accepts them. Private memory is `RssAnon`. Resident memory also counts the program's files, which the monitors of " +
      'one machine share.',
    plot: 'figures.svg',
  },
  {
    name: 'idle',
    title: 'An idle quorum',
    command: bench('idle --runs 5'),
    about:
      'The CPU time is counted for two minutes, after a minute without clients. The three quorums run at the same time, and each ' +
      'figure is the median of five runs.',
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
    name: 'lasting',
    title: 'Lasting faults',
    command: bench('lasting --runs 5 --jobs 6'),
    about:
      'Each member has a network namespace, which needs root, iproute2 and nftables. One client starts at each member and writes five ' +
      'times a second. Writes that take over 0.5 s count as waiting, for 30 s from 10 s after the fault begins. In each case some member ' +
      'has good links to a majority. For the slow disk, strace delays each fsync. Each case runs five times, and six cases ' +
      'run at the same time. A cell has the median share, the worst share in parentheses, and the median number of elections. The rows ' +
      'with lost packets are random, so small differences there mean nothing. Elections are counted by their epochs, and the return of ' +
      'a leader can take two.',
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
  {
    name: 'disaster-in-use',
    title: 'Disasters',
    command: bench('disaster --runs 5'),
    about:
      'Simulated OSDs, clients and a manager, which talk to monitors as real ones do, share the machine with the three monitors. ' +
      'The cluster has pools and upmaps, except in the last row. Each figure is the median of five runs, each with a new cluster; ' +
      'the first table has the range in parentheses.',
    separate: /until all/,
    shown: /memory|CPU time of|bytes sent/,
  },
]

/** The benchmarks without a table on the page. */
export const OTHERS: readonly (readonly [name: string, subject: string])[] = [
  ['busy', 'the pauses of commands, beside four busy loops'],
  ['counts', 'frames, events, store reads and system calls per command'],
  ["'lasting: model'", 'the model of ceph-mon, beside the real one'],
  ['soak', 'an hour under load'],
  ['cluster', "the start of a cluster with Ceph's daemons"],
  ['costs', 'bytes written to disk, a vault’s first copy, a restore, CPU time beside daemons'],
  ['fixture', 'the start, the reset and the stop of a cluster for a test'],
  ['library', 'the start of monitors inside a test'],
  ['map', 'an osdmap epoch, with up to 10,000 OSDs'],
  ['store', 'a store of 1 GB'],
  ['steps', 'the slowest event handlers when a large cluster fails'],
  ['^memory', 'memory after 20,000 writes, and after a rest'],
  ['tuned', 'writes and pool creations with proposal delays of 1 ms'],
  ['watch', 'how soon the status page shows a failover'],
  ['whatif', '`monclave whatif`, beside `osdmaptool`'],
  ['recorder', 'the cost of `monclave_recorder`'],
  ['trace', 'the check of a long trace'],
  ['page', 'the page of a long trace, in Chromium'],
]
