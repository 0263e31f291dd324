/** Formats the plans that `restore` and `recover` print. */
import { printable } from '#base/text.ts'

export type Row = readonly [subject: string, text: string]

const LISTED_MAX = 20

export const DRY_RUN_TEXT =
  'Nothing has been changed. To carry out this plan, run the same command with --yes.'

export const printRows = (rows: readonly Row[]): string =>
  printable(rows.map(([subject, text]) => `${subject.padEnd(9)} ${text}`))

export const printTime = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '')

export const shortList = (names: readonly string[]): string =>
  names.length <= LISTED_MAX
    ? names.join(', ')
    : `${names.slice(0, LISTED_MAX).join(', ')} and ${names.length - LISTED_MAX} more`

export const osdNames = (osds: readonly number[]): string => shortList(osds.map((osd) => `osd.${osd}`))

/** No row if there are no OSDs. */
export const osdRowOf = (subject: string, osds: readonly number[], text: string): readonly Row[] =>
  osds.length === 0 ? [] : [[subject, `${osdNames(osds)}: ${text}`]]
