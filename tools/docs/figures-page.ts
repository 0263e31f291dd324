/** Generates docs/figures.md and the README's benchmark table from the last results, docs/figures.json. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { known } from '../../src/base/assert.ts'
import { Figures, type Table } from '../bench/figures.ts'
import { table, wrapped } from './markdown.ts'

export const FIGURES_FILE = 'docs/figures.json'

interface Benchmark {
  readonly name: string
  readonly title: string
  readonly command: string
  readonly about: string
  /** A file in docs/. */
  readonly plot?: string
}

export const BENCHMARKS: readonly Benchmark[] = [
  {
    name: 'quorum',
    title: 'A quorum',
    command: 'make bench',
    about:
      'Clients use librados. A write is a `config-key set`, acknowledged when a quorum has it on disk. Three monitors share one ' +
      'machine and its disk. If `etcd` is in `PATH`, three members run likewise, with synced writes and default timeouts. They get as ' +
      'many clients, by gRPC from Node.js, which retry after 0.1 s during faults. etcd commits with a majority, monitors with their ' +
      "whole quorum; only the monitors' clients authenticate, and only their gaps include the member's return.",
  },
  {
    name: 'soak',
    title: 'An hour under load',
    command: 'make bench-soak',
    about:
      'Both quorums run at the same time. Each gets 5 writes a second, to keys, options, the log, health mutes and the maps; a tenth ' +
      'are values of 60 kB. There is a short session every 2 s and an election every 2 minutes, and tickets last 1 to 2 minutes. No ' +
      "OSD or manager runs. Figures for a period are means. Ceph's monitors may fill caches up to `mon_memory_target`. The plot is " +
      '`.cache/bench/soak.svg`, converted with `rsvg-convert`. Other programs overloaded the machine in the first half of this ' +
      'run, and twice a peon found its leader silent and called further elections.',
    plot: 'soak.png',
  },
  {
    name: 'map',
    title: 'Large clusters',
    command: 'make bench-map',
    about:
      'The cost of an osdmap epoch in clusters of up to 10,000 OSDs. They are up and in according to the map, but do not run.',
  },
  {
    name: 'disaster',
    title: 'Disasters',
    command: 'make bench-disaster ARGS="--runs 5"',
    about:
      'Light OSDs and clients and a light manager, which talk to monitors as real ones do, share the machine with the three monitors. ' +
      'The two kinds of monitors take turns. Times and memory are medians; steps, delays and elections are the worst of all runs. ' +
      'A step includes its effects and the garbage collections in it. The delay of the event loop is sampled five times a second ' +
      'by the clock, so it includes the time in which other programs had the processors.',
  },
  {
    name: 'disaster-10000',
    title: 'Disasters of 10,000 OSDs',
    command: 'make bench-disaster OSDS=10000',
    about:
      'One run with ten times as many. The two processors are the limit here, for the monitors and the light daemons together. ' +
      'The cluster has no pools.',
  },
  {
    name: 'disaster-10000-pools',
    title: 'Disasters of 10,000 OSDs with pools',
    command: 'make bench-disaster OSDS=10000 ARGS="--only ours --pools 32"',
    about:
      'The same with 32 pools of 8,192 placement groups each. In the steps `Started` and `Continued`, a monitor loads its maps ' +
      'and keys. The longest steps come while tens of thousands of reports wait; see ' +
      '[architecture.md](architecture.md#long-work).',
  },
  {
    name: 'steps',
    title: 'The longest steps',
    command: 'make bench-steps',
    about:
      'A monitor answers nobody during a step, so none should take more than 100 ms. Three simulated monitors in one process have ' +
      '10,000 OSDs, 262,144 placement groups, 20,000 upmaps, 200 small pools and 5,000 clients. All OSDs and clients have keys and ' +
      'subscriptions, and the cluster was upgraded from release 16 to 20. A step is measured by the processor time of its ' +
      'thread, with the garbage collections that fall into it; a full collection here works on the memory of all three. ' +
      'The column "without collections" counts the steps that are over the limit even without the pauses that Node.js reports. These ' +
      "are not all of the collector's work; `ARGS=--profile` shows its whole share of a step. " +
      'Node.js has the options that `bin/ceph-mon` gives it. The stores are in memory, and no messenger runs. Operation 4 of ' +
      'MMonPaxos is the ACCEPT with which the leader commits, and 5 the COMMIT that a peon applies.',
  },
  {
    name: 'store',
    title: 'A large store',
    command: 'make bench-store',
    about:
      'A monitor whose store has 1 GB of `config-key` values, and a second monitor that joins with an empty store.',
  },
]

const figuresOf = (name: string): Figures => {
  const all: unknown = JSON.parse(readFileSync(FIGURES_FILE, 'utf8'))
  const figures = Figures.decode((all as Readonly<Record<string, unknown>>)[name])
  if (E.isLeft(figures)) throw new Error(`${FIGURES_FILE} has no figures of ${name}`)
  return figures.right
}

const measured = ({ date, machine }: Figures): string => `Measured on ${date}: ${machine}.`

/** Benchmarks compare their results with targets, which are for developers only. */
const markdownOf = ([head = [], ...rows]: Table): string => {
  // A ratio needs two kinds of monitors before it.
  const columns = head.filter((title, i) => title !== 'target' && (title !== 'ratio' || i > 2)).length
  return table(
    head.slice(0, columns),
    rows.map((row) => row.slice(0, columns)),
  )
}

const section = ({ name, title, command, about, plot }: Benchmark): string => {
  const picture = plot === undefined ? '' : `\n\n![${title}](${plot})`
  const figures = figuresOf(name)
  return `## ${title}\n\n${wrapped(about)}${picture}\n\n\`${command}\`. ${measured(figures)}\n\n${figures.tables.map(markdownOf).join('\n\n')}`
}

export const figuresPage = (): string => `# Benchmarks

Monclave's and Ceph's monitors, measured one after the other in one run on one machine, with the same options and the same clients. The
ratio is Monclave's value divided by Ceph's. \`make pages\` updates this page from the results of the last complete runs.

${BENCHMARKS.map(section).join('\n\n')}
`

/** Rows of `make bench` and `make bench-soak` that the README shows: the table, the row's title, and its title in the README. */
const SHOWN: readonly (readonly [heading: string, title: string, words: string])[] = [
  ['no write is acknowledged for', 'leader killed', 'leader killed: no write for'],
  ['a quorum of 3', 'writes, 128 clients', 'writes, 128 clients'],
  ['one monitor', 'reads (mon stat), 1 client', 'reads, 1 client'],
  ['the leader and two peons', 'private memory (MiB), minutes 45 to 60', 'private MiB after an hour'],
]

export const figureLines = (): string => {
  const [figures, soak] = [figuresOf('quorum'), figuresOf('soak')]
  const rowOf = (heading: string, title: string): readonly string[] => {
    const rows = [...figures.tables, ...soak.tables].find(([head]) => head?.[0] === heading)
    return known(
      rows?.find(([first]) => first === title),
      `a row '${title}' of '${heading}'`,
    )
  }
  const rows = SHOWN.map(([heading, title, words]) => {
    const [, ours = '', real = ''] = rowOf(heading, title)
    return [words, ours, real]
  })
  return `${table(['', 'Monclave', 'ceph-mon 16.2.15'], rows)}\n\n${measured(figures)} Memory: [an hour under load](docs/figures.md#an-hour-under-load);\nafter a short burst of writes, Monclave [needs more](docs/operating.md#memory-and-disk-to-plan-for) than Ceph.`
}
