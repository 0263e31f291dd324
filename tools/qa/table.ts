/** The tables that `make qa` prints: every case, the sums by script directory, and why the others do not pass. */
import { aligned } from '../harness/aligned.ts'
import type { QaCase } from './case.ts'
import type { Result } from './run-case.ts'

export type Results = Record<string, Result>

/** Cases that were seen to fail in the same way with ceph-mon 16.2.15 of Debian 12, and why. */
const REASONS: Readonly<Record<string, string>> = {
  'cephtool tiering_1': 'the script expects `osd tier cache-mode … proxy` to be refused; 16.2.15 accepts it',
  'cephtool admin_heap_profiler': "it needs an OSD that was built with tcmalloc, and Debian's is not",
  'workunits/mon/pg_autoscaler.sh':
    "it needs the autoscaler's profiles, which the manager of 16.2.15 does not have",
  'workunits/mon/ping.py': '`ceph ping` gets no reply from a monitor that has left the quorum',
  'workunits/rados/test_python.sh':
    'on a busy machine librados can crash in MonClient::ping_monitor, which connects before it can log in',
}

export const hasPassed = (results: Results, { name }: QaCase): boolean => results[name]?.outcome === 'passed'

export const shown = (result: Result | undefined): string =>
  result === undefined ? '-' : `${result.outcome} ${result.seconds.toFixed(0)} s`

const HEADINGS = ['this monitor', 'ceph-mon 16.2.15']

const table = (rows: readonly (readonly string[])[]): string => aligned(rows).join('\n')

const directoryOf = ({ name }: QaCase): string => name.replace(/[/ ].*/, '')

const sumOf = (results: Results, cases: readonly QaCase[]): string => {
  const tried = cases.filter(({ name }) => name in results)
  return tried.length === 0
    ? '-'
    : `${tried.filter((one) => hasPassed(results, one)).length} of ${tried.length} pass`
}

export const printTables = (cases: readonly QaCase[], ours: Results, real: Results): string => {
  const row = ({ name }: QaCase): readonly string[] => [name, shown(ours[name]), shown(real[name])]
  const sums = (title: string, some: readonly QaCase[]): readonly string[] => [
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
    .map((one) => [...row(one), REASONS[one.name] ?? 'not known: see its log'])
  return [
    table([['case', ...HEADINGS], ...cases.map(row)]),
    table([['scripts', 'cases', ...HEADINGS], ...directories, sums('all', cases)]),
    ...(left.length === 0 ? [] : [table([['not passed', ...HEADINGS, 'reason'], ...left])]),
  ].join('\n\n')
}
