/** The tables of the pauses of commands: on an idle machine, and beside busy loops. */
import { spawn } from 'node:child_process'
import { ALL_CONTENDERS, PUBLISHED_TURNS_MIN, takeTurns } from './contender.ts'
import { measureEtcd } from './etcd.ts'
import { FAILOVER_ROWS, measureFailover } from './failover.ts'
import { leaveFigures } from './figures.ts'
import { type Cell, type Column, printComparison } from './report.ts'
import { medianAndWorst } from './runs.ts'

const FIRST_PORT = 22_400
const ETCD_PORT = 22_500
const BUSY_LOOPS = { commands: 0, busy: 4 } as const

/** Each loop has a session of its own, as a daemon has, because Linux may share the CPU among sessions first. Source: sched(7), autogroup. */
const besideLoops = async (count: number, run: () => Promise<void>): Promise<void> => {
  const loops = Array.from({ length: count }, () =>
    spawn('setpriv', ['--pdeathsig=KILL', 'sh', '-c', 'while :; do :; done'], {
      stdio: 'ignore',
      detached: true,
    }),
  )
  try {
    await run()
    if (loops.some(({ exitCode }) => exitCode !== null)) throw new Error('a busy loop has ended early')
  } finally {
    for (const loop of loops) loop.kill('SIGKILL')
  }
}

export const printCommandPauses = async (
  table: keyof typeof BUSY_LOOPS,
  isChosen: (title: string) => boolean,
  columns: readonly Column[],
  turns: number,
): Promise<void> => {
  const rows = FAILOVER_ROWS.filter(({ title }) => isChosen(title))
  if (rows.length === 0 || columns.length === 0) return
  const measured = new Map(columns.map((column) => [column, new Array<Cell | undefined>()]))
  await besideLoops(BUSY_LOOPS[table], async () => {
    for (const row of rows) {
      const results = await takeTurns(columns, turns, async (column) => {
        const cell = await (column === 'etcd'
          ? measureEtcd(ETCD_PORT, row.title, 0)
          : measureFailover(column, FIRST_PORT, row))
        if (cell !== undefined) process.stderr.write(`${table}: ${column}: ${row.title}: ${cell.text}\n`)
        return cell ?? []
      })
      for (const [column, cells] of results) measured.get(column)?.push(medianAndWorst(cells.flat()))
    }
  })
  const heading = `pause of commands${turns === 1 ? '' : `: median (worst) of ${turns} trials`}`
  const printed = printComparison(heading, rows, measured)
  const isComplete =
    rows.length === FAILOVER_ROWS.length && ALL_CONTENDERS.every((one) => columns.includes(one))
  if (isComplete && turns >= PUBLISHED_TURNS_MIN) leaveFigures(table, [printed])
}
