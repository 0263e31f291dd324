/**
 * `make bench-lease`: compares our monitors, with their default lease, with a ceph-mon that is tuned for a fast failover.
 *
 *   npx tsx tools/bench/short-lease.ts [--rows REGEXP] [--trials N] [--jobs N]
 *
 * Its three tables are `I/O`, `commands` and `cost`. `--rows` is matched against `TABLE: ROW`, and a complete table is written for
 * `make pages`. It needs what the pauses of I/O and the lasting faults of main.ts need, and libfaketime.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import * as t from 'io-ts'
import { CLIENT_RELEASE, findRelease } from '../thrash/needs.ts'
import { decode } from '../thrash/observe.ts'
import { WAIT_MS } from '../thrash/wait.ts'
import { FAILOVER_ROWS, measureFailover } from './failover.ts'
import { leaveFigures } from './figures.ts'
import { checkNeeds, forEachConcurrently, type Need, NETWORK_NEEDS, runIsolated } from './isolated.ts'
import { FAKETIME, LEASE_FAULTS } from './lasting/fault.ts'
import { LEASE_PROGRAMS } from './lasting/program.ts'
import { FAULT_NEEDS, measureLastingFault } from './lasting/table.ts'
import { PAUSE_EVENTS } from './pause/events.ts'
import { confLines, SHORT_LEASE } from './pause/timers.ts'
import { pauseText, Trial } from './pause/trial.ts'
import { printTable, TITLES } from './report.ts'
import { medianCell } from './runs.ts'
import { countProblem, exitOnProblem, rowsProblem } from './selection.ts'

const FIRST_PORT = 22_600
const FAULT_SECONDS = 30

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: '' },
    trials: { type: 'string', default: '3' },
    jobs: { type: 'string', default: '2' },
  },
})
const trials = Number(options.trials)
const release = findRelease(CLIENT_RELEASE)

interface Part {
  readonly name: string
  readonly heading: string
  readonly needs: readonly Need[]
  readonly columns: readonly string[]
  /** `measure` returns the cell of a column, or undefined after a failure that it has reported. */
  readonly rows: readonly { title: string; measure: (column: number) => Promise<string | undefined> }[]
}

const pauseRow = (event: string, timers: string) => ({
  title: timers === 'short' ? `short timers: ${event}` : event,
  measure: async (column: number) => {
    const program = join(import.meta.dirname, 'pause/case.ts')
    const args = [program, column === 0 ? 'ours' : 'short-lease', timers, event, String(trials)]
    const output = await runIsolated(args, (trials + 1) * WAIT_MS)
    return output === undefined ? undefined : pauseText(decode(t.array(Trial), JSON.parse(output)))
  },
})

const EVENTS = PAUSE_EVENTS.map(({ title }) => title)

const PARTS: readonly Part[] = [
  {
    name: 'I/O',
    heading: `longest write: median (worst) of ${trials} trials`,
    needs: [
      ...NETWORK_NEEDS,
      ['Ceph 20: tools/ci/ceph-root .cache/ceph-root/forky forky', String(!!release)],
    ],
    columns: [TITLES.ours, `ceph-mon ${release?.version ?? ''}, short lease`],
    rows: [
      ...EVENTS.map((event) => pauseRow(event, 'default')),
      ...EVENTS.filter((event) => event.startsWith('an OSD and')).map((event) => pauseRow(event, 'short')),
    ],
  },
  {
    name: 'commands',
    heading: trials === 1 ? 'pause of commands' : `pause of commands: median (worst) of ${trials} trials`,
    needs: [['ceph-mon', 'ceph-mon', '--version']],
    columns: [TITLES.ours, `${TITLES.real}, short lease`],
    rows: FAILOVER_ROWS.map((row) => ({
      title: row.title,
      measure: async (column) => {
        const cells = []
        for (let trial = 0; trial < trials; trial++)
          cells.push(
            await (column === 0
              ? measureFailover('ours', FIRST_PORT, row)
              : measureFailover('real', FIRST_PORT, row, confLines(SHORT_LEASE))),
          )
        const worst = cells.reduce((a, b) => (b.figure > a.figure ? b : a))
        return trials === 1 ? worst.text : `${medianCell(cells).text} (${worst.text})`
      },
    })),
  },
  {
    name: 'cost',
    heading: 'no monitor fails: share of time that clients wait, elections',
    needs: [
      ...FAULT_NEEDS,
      ["Debian's libfaketime", 'sh', '-c', `test -z "$(LD_PRELOAD='${FAKETIME}' env true 2>&1)"`],
    ],
    columns: LEASE_PROGRAMS.map(({ title }) => title),
    rows: LEASE_FAULTS.map(({ title }) => ({
      title,
      measure: (column) => measureLastingFault(LEASE_PROGRAMS[column]?.title ?? '', title, FAULT_SECONDS),
    })),
  },
]

exitOnProblem(
  countProblem('trials', options.trials),
  countProblem('jobs', options.jobs),
  rowsProblem(
    options.rows,
    PARTS.flatMap(({ name, rows }) => rows.map(({ title }) => `${name}: ${title}`)),
  ),
)

for (const { name, heading, needs, columns, rows: allRows } of PARTS) {
  const rows = allRows.filter(({ title }) => new RegExp(options.rows).test(`${name}: ${title}`))
  if (rows.length === 0) continue
  if (!checkNeeds(`The table ${name}`, needs)) {
    process.exitCode = 1
    continue
  }
  const cases = rows.flatMap((row) => columns.map((_, column) => ({ ...row, column, cell: 'failed' })))
  // The quorums of `commands` share their ports, and this process, which relays their links.
  await forEachConcurrently(cases, name === 'commands' ? 1 : Number(options.jobs), async (one, at) => {
    one.cell = (await one.measure(one.column)) ?? 'failed'
    process.stderr.write(`[${at + 1}/${cases.length}] ${columns[one.column]}: ${one.title}: ${one.cell}\n`)
  })
  const table = printTable([
    [heading, ...rows.map(({ title }) => title)],
    ...columns.map((title, i) => [
      title,
      ...cases.filter(({ column }) => column === i).map(({ cell }) => cell),
    ]),
  ])
  if (rows.length === allRows.length && cases.every(({ cell }) => cell !== 'failed'))
    leaveFigures(`lease-${name.replace('/', '').toLowerCase()}`, [table])
}
