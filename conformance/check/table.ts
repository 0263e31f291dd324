/** The output of `make check`: a line for each check as it ends, with the reason if it has failed, and then one table. */
import { wrap } from '../tlc/steps.ts'
import type { Row } from './contract.ts'

export const hasFailed = ({ failure }: Row): boolean => failure !== undefined

const resultText = (row: Row): string => `${hasFailed(row) ? 'FAILED' : 'ok'}: ${row.summary}`

export const durationText = (seconds: number): string =>
  `${Math.floor(Math.round(seconds) / 60)} min ${Math.round(seconds) % 60} s`

const commandOf = ({ name }: Row): string => `make check ONLY=${name}`

/** What is printed as soon as a check has ended. */
export const progressText = (prefix: string, row: Row): string => {
  const line = wrap(`${prefix} ${row.group.label}: ${row.title}: ${resultText(row)}`)
  return [...line, ...(row.failure === undefined ? [] : ['', row.failure, ''])].join('\n')
}

const tableLines = (rows: readonly Row[]): readonly string[] => {
  const width = Math.max(...rows.map(({ title }) => title.length)) + 2
  const line = (title: string, states: string, seconds: string, result: string): string =>
    `${title.padEnd(width)}${states.padStart(8)}${seconds.padStart(9)}  ${result}`
  return [
    line('What was checked', 'states', 'seconds', 'result'),
    ...rows.flatMap((row, at) => [
      ...(row.group === rows[at - 1]?.group ? [] : ['', row.group.heading]),
      line(`  ${row.title}`, row.states?.toLocaleString('en') ?? '', row.seconds.toFixed(0), resultText(row)),
    ]),
  ]
}

export const reportText = (rows: readonly Row[], seconds: number): string => {
  const failed = rows.filter(hasFailed)
  const total =
    failed.length === 0
      ? [
          `All ${rows.length} checks passed in ${durationText(seconds)}. docs/verification.md says what that proves, and what not.`,
        ]
      : [
          `${failed.length} of ${rows.length} checks FAILED in ${durationText(seconds)}. The reasons are above the table. To repeat one:`,
          ...failed.map((row) => `  ${commandOf(row)}`),
        ]
  return ['', ...tableLines(rows), '', ...total].join('\n')
}
