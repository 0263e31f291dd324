/** The table of the pauses of commands. */
import { ALL_CONTENDERS, type Contender, PUBLISHED_TURNS_MIN, takeTurns } from './contender.ts'
import { FAILOVER_ROWS, measureFailover } from './failover.ts'
import { leaveFigures } from './figures.ts'
import { type Cell, printComparison } from './report.ts'
import { medianAndWorst } from './runs.ts'

const FIRST_PORT = 22_400

export const printCommandPauses = async (
  isChosen: (title: string) => boolean,
  columns: readonly Contender[],
  turns: number,
): Promise<void> => {
  const rows = FAILOVER_ROWS.filter(({ title }) => isChosen(title))
  if (rows.length === 0 || columns.length === 0) return
  const measured = new Map(columns.map((column) => [column, new Array<Cell | undefined>()]))
  for (const row of rows) {
    const results = await takeTurns(columns, turns, async (column) => {
      const cell = await measureFailover(column, FIRST_PORT, row)
      process.stderr.write(`commands: ${column}: ${row.title}: ${cell.text}\n`)
      return cell
    })
    for (const [column, cells] of results) measured.get(column)?.push(medianAndWorst(cells))
  }
  const heading = `pause of commands${turns === 1 ? '' : `: median (worst) of ${turns} trials`}`
  const printed = printComparison(heading, rows, measured)
  const isComplete =
    rows.length === FAILOVER_ROWS.length && ALL_CONTENDERS.every((one) => columns.includes(one))
  if (isComplete && turns >= PUBLISHED_TURNS_MIN) leaveFigures('commands', [printed])
}
