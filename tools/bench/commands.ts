/** The two tables of the pauses of commands: on an idle machine, and beside busy loops. */
import { execFile, spawn } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { FAULTS } from '../harness/real/faults.ts'
import { FAILOVER_CONTENDERS, PUBLISHED_TURNS_MIN, takeTurns } from './contender.ts'
import { measureEtcd } from './etcd.ts'
import { FAILOVER_ROWS, measureFailover, seconds } from './failover.ts'
import { leaveFigures } from './figures.ts'
import { type Cell, type Column, printComparison } from './report.ts'
import { medianAndWorst } from './runs.ts'

const FIRST_PORT = 22_400
const WAITING_PORT = 22_420
const ETCD_PORT = 22_500
const BUSY_LOOPS = 4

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

/**
 * After a fault, the default ceph-mon waits for 15 s without work, so these trials run beside the others. They have a process of their
 * own, because the commands that make a quorum block the event loop, and a session, so that they do not use the others' share of the CPU.
 */
const waitingTrials = async (title: string, turns: number): Promise<readonly Cell[]> => {
  const args = [join(import.meta.dirname, 'failover-trials.ts'), `${WAITING_PORT}`, title, `${turns}`]
  const { stdout } = await promisify(execFile)('setsid', [process.execPath, ...process.execArgv, ...args])
  return stdout.trim().split('\n').map(Number).map(seconds)
}

export const printCommandPauses = async (
  table: 'commands' | 'busy',
  isChosen: (title: string) => boolean,
  columns: readonly Column[],
  turns: number,
): Promise<void> => {
  const rows = FAILOVER_ROWS.filter(({ title }) => isChosen(title))
  if (rows.length === 0 || columns.length === 0) return
  const measured = new Map(columns.map((column) => [column, new Array<Cell | undefined>()]))
  await besideLoops(table === 'busy' ? BUSY_LOOPS : 0, async () => {
    for (const row of rows) {
      const isWaiting = columns.includes('real') && FAULTS.some(({ title }) => title === row.title)
      const inTurns = columns.filter((column) => !isWaiting || column !== 'real')
      const [waited, results] = await Promise.all([
        isWaiting ? waitingTrials(row.title, turns) : [],
        takeTurns(inTurns, turns, async (column) => {
          const cell = await (column === 'etcd'
            ? measureEtcd(ETCD_PORT, row.title, 0)
            : measureFailover(column, FIRST_PORT, row))
          if (cell !== undefined) process.stderr.write(`${table}: ${column}: ${row.title}: ${cell.text}\n`)
          return cell ?? []
        }),
      ])
      for (const [column, cells] of measured)
        cells.push(medianAndWorst(results.get(column)?.flat() ?? waited))
    }
  })
  const heading = `pause of commands${turns === 1 ? '' : `: median (worst) of ${turns} trials`}`
  const printed = printComparison(heading, rows, measured)
  const isComplete =
    rows.length === FAILOVER_ROWS.length && FAILOVER_CONTENDERS.every((one) => columns.includes(one))
  if (isComplete && turns >= PUBLISHED_TURNS_MIN) leaveFigures(table, [printed])
}
