/** Measures the chosen kinds of work in one quorum, and prints what they leave behind. */
import { printTable } from '../report.ts'
import { bytesPerYear, leaksOf, measureRetained, type Retained } from './measure.ts'
import { ProbedQuorum } from './probed-quorum.ts'
import type { Work } from './work.ts'

const OSDS = 1000

/** Rounds, without the sign of a negative zero. */
const print = (figure: number, digits: number): string => (Number(figure.toFixed(digits)) + 0).toFixed(digits)

const COLUMNS: Readonly<Record<string, (work: Work, retained: Retained) => string>> = {
  'left by each of': ({ title }) => title,
  n: ({ n }) => String(n),
  'heap (bytes)': (_, { heap }) => `${print(heap.mean, 1)} (${print(heap.lasting, 1)})`,
  'native (bytes)': (_, { native }) => `${print(native.mean, 1)} (${print(native.lasting, 1)})`,
  'disk (bytes)': (_, { disk }) => `${print(disk.mean, 0)} (${print(disk.lasting, 0)})`,
  descriptors: (_, { descriptors }) => print(descriptors.lasting, 2),
  timers: (_, { timers }) => print(timers.lasting, 2),
  'one every (s)': ({ everySeconds }) => String(Number(everySeconds.toPrecision(3))),
}

const YEAR_COLUMNS = { found: 'leaks in a year (MB)', unseen: 'resolution (MB)' }
/** The aim for one monitor. */
const YEAR_BYTES_MAX = 20e6

/** Returns whether the aim is met, and no descriptors or timers leak. */
export const printRetained = async (port: number, works: readonly Work[]): Promise<boolean> => {
  const quorum = await ProbedQuorum.start(port, OSDS)
  const rows: (readonly [Work, Retained])[] = []
  for (const work of works) {
    const retained = await measureRetained(quorum, work)
    process.stderr.write(`${work.title}: leaks: ${leaksOf(work, retained).join(', ') || 'none found'}\n`)
    rows.push([work, retained])
  }
  await quorum.stop()
  const years = rows.map((row) => bytesPerYear(...row))
  const total = (key: keyof typeof YEAR_COLUMNS): number => years.reduce((sum, year) => sum + year[key], 0)
  printTable([
    ...Object.entries(COLUMNS).map(([title, cellOf], i) => [
      title,
      ...rows.map((row) => cellOf(...row)),
      i === 0 ? 'all' : '',
    ]),
    ...(['found', 'unseen'] as const).map((key) => [
      YEAR_COLUMNS[key],
      ...[...years.map((year) => year[key]), total(key)].map((bytes) => print(bytes / 1e6, 1)),
    ]),
  ])
  const leaks = rows.flatMap((row) => leaksOf(...row))
  return total('found') <= YEAR_BYTES_MAX && !leaks.includes('descriptors') && !leaks.includes('timers')
}
