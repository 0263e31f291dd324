/** The tables that `make qa` prints: every case, the sums by script directory, and why the others do not pass. */
import { aligned } from '../harness/aligned.ts'
import type { Named } from './case.ts'
import { type Both, hasPassed, type Result, type Results } from './results.ts'
import type { Suite } from './suite.ts'

export const shown = (result: Result | undefined): string =>
  result === undefined ? '-' : `${result.outcome} ${result.seconds.toFixed(0)} s`

const table = (rows: readonly (readonly string[])[]): string => aligned(rows).join('\n')

const directoryOf = ({ name }: Named): string => name.replace(/[/ ].*/, '')

const sumOf = (results: Results, cases: readonly Named[]): string => {
  const tried = cases.filter(({ name }) => name in results)
  return tried.length === 0
    ? '-'
    : `${tried.filter((one) => hasPassed(results, one)).length} of ${tried.length} pass`
}

export const printTables = (suite: Suite, cases: readonly Named[], { ours, real }: Both): string => {
  const headings = ['this monitor', `ceph-mon ${suite.version}`]
  const reasonOf = ({ name }: Named): string | undefined =>
    ours[name]?.outcome === 'differs' ? suite.differences[name]?.reason : suite.reasons[name]
  const row = ({ name }: Named): readonly string[] => [name, shown(ours[name]), shown(real[name])]
  const sums = (title: string, some: readonly Named[]): readonly string[] => [
    title,
    String(some.length),
    sumOf(ours, some),
    sumOf(real, some),
  ]
  const directories = [...new Set(cases.map(directoryOf))].map((directory) =>
    sums(
      directory,
      cases.filter((one) => directoryOf(one) === directory),
    ),
  )
  const left = cases
    .filter((one) => one.name in ours && !hasPassed(ours, one))
    .map((one) => [...row(one), reasonOf(one) ?? 'not known: see its log'])
  return [
    table([['case', ...headings], ...cases.map(row)]),
    table([['scripts', 'cases', ...headings], ...directories, sums('all', cases)]),
    ...(left.length === 0 ? [] : [table([['not passed', ...headings, 'reason'], ...left])]),
  ].join('\n\n')
}
