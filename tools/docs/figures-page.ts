/** Generates docs/reference/figures.md and the README's benchmark table from the last results, docs/figures.json. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { expectDefined } from '#base/assert.ts'
import { Figures, type Table } from '../bench/figures.ts'
import {
  bench,
  type Benchmark,
  BENCHMARKS,
  OTHERS,
  SHORT_LEASE_TEXT,
  SHORT_SILENCE_TEXT,
} from './benchmarks.ts'
import { code, table, wrapped } from './markdown.ts'
import { pauseChart } from './pause-chart.ts'
import { gainText, ratioChart } from './ratio-chart.ts'
import { sweepChart } from './sweep-chart.ts'

export const FIGURES_FILE = 'docs/figures.json'

const figuresOf = (name: string): Figures => {
  const all: unknown = JSON.parse(readFileSync(FIGURES_FILE, 'utf8'))
  const figures = Figures.decode((all as Readonly<Record<string, unknown>>)[name])
  if (E.isLeft(figures)) throw new Error(`${FIGURES_FILE} has no figures of ${name}`)
  return figures.right
}

const measured = ({ date, commit, machine }: Figures): string =>
  `Measured on ${date}, at commit ${commit}: ${machine}.`

/** Benchmarks compare their results with targets, which are for developers only. */
const markdownOf = ([head = [], ...rows]: Table): string => {
  const ratioAt = head.indexOf('ratio')
  const hasRatios = rows.some((row) => row[ratioAt] !== '')
  const columns = head.filter((title) => title !== 'target' && (title !== 'ratio' || hasRatios)).length
  return table(
    head.slice(0, columns).map((title, i) => (i === ratioAt ? 'Monclave is' : title)),
    rows.map((row) => row.slice(0, columns).map((cell, i) => (i === ratioAt ? gainText(row) : cell))),
  )
}

export const figuresChart = (): string =>
  ratioChart([...figuresOf('commands').tables, ...figuresOf('quorum').tables])

const isTimeline = ([head]: Table): boolean => head?.[0]?.startsWith('worst trial') === true

export const timelineChart = (): string =>
  pauseChart(expectDefined(figuresOf('pause').tables.find(isTimeline), 'the timelines'))

export const heatMap = (): string => sweepChart(expectDefined(figuresOf('sweep').tables[0], 'the cells'))

const section = ({ name, title, command, about, plot, appendix, isPlotOnly }: Benchmark): string => {
  const picture = plot === undefined ? '' : `\n\n![${title}](${plot})`
  const figures = figuresOf(name)
  const tables = figures.tables.filter((rows) => !isTimeline(rows))
  const body = isPlotOnly ? '' : tables.map(markdownOf).join('\n\n')
  return `## ${title}\n\n${wrapped(about)}${picture}\n\n\`${command}\`. ${measured(figures)}\n\n${body}${appendix === undefined ? '' : `\n\n${appendix}`}`
}

export const figuresPage = (): string => `# Benchmarks

${wrapped(
  'Each table shows the medians of several runs at one commit, on one machine, and with one release of Ceph. Compare figures only within a table. ' +
    'The programs alternate on an idle machine, and have the same clients and options.',
)}

${wrapped(
  `Most of Ceph's pause after a crash of its leader comes from two timers. So the tables also have a ceph-mon with a _short lease_: ${SHORT_LEASE_TEXT}. ` +
    `Monclave keeps its defaults, except in the columns with a _short silence_: ${SHORT_SILENCE_TEXT}. ` +
    'The column "Monclave is" shows how many times better or worse the default Monclave is than the better ' +
    'ceph-mon of that row. It compares rates, times or sizes, and for the writes of one client the median latency. p50 and p99 are ' +
    'percentiles of the latency.',
)}

${BENCHMARKS.map(section).join('\n\n')}

## Other benchmarks

Run them with \`${bench('NAME')}\`. \`make pages\` updates the tables above from their last complete runs.

${table(
  ['name', 'measures'],
  OTHERS.map(([name, subject]) => [code(name), subject]),
)}
`

/** The README's title of each row that it shows, and the row's own. */
const SHOWN: readonly (readonly [name: string, words: string, title: string])[] = [
  ['commands', 'pause when the leader crashes', 'leader killed'],
  ['commands', 'pause when the leader hangs', 'leader stopped (SIGSTOP)'],
  ['commands', 'pause when all monitors restart', 'all killed and started'],
  ['quorum', 'writes of one client', 'writes, 1 client at the leader, warm'],
  ['quorum', 'writes of 128 clients', 'writes, 128 clients'],
  ['quorum', 'bytes on disk for each write', "the leader's bytes written to disk, per write"],
]

/** The benchmarks list latencies after a rate, and the worst trial after the median. */
const firstFigure = (cell: string): string => cell.replace(/, p50.*| \(.*/, '')

const COLUMNS = [/^Monclave$/, /^ceph-mon [\d.]+$/, /short lease$/]

/** Each row links to its table. */
export const figureLines = (): string =>
  table(
    ['', 'Monclave', 'ceph-mon', 'ceph-mon, short lease'],
    SHOWN.map(([name, words, shownLabel]) => {
      const { tables } = figuresOf(name)
      const { title } = expectDefined(
        BENCHMARKS.find((one) => one.name === name),
        name,
      )
      const anchor = title.toLowerCase().replaceAll('/', '').replaceAll(' ', '-')
      const cellsOf = (label: string): readonly string[] => {
        const [head = [], ...all] = tables.find((one) => one.some(([first]) => first === label)) ?? []
        const row = expectDefined(
          all.find(([first]) => first === label),
          `a row '${label}' of '${name}'`,
        )
        return COLUMNS.map((column) => firstFigure(row[head.findIndex((one) => column.test(one))] ?? ''))
      }
      return [`[${words}](docs/reference/figures.md#${anchor})`, ...cellsOf(shownLabel)]
    }),
  )
