/** Formats the plans that `restore` and `recover` print. */
export type Row = readonly [subject: string, text: string]

const LISTED_MAX = 20

export const NOT_AGREED = 'Nothing has been changed. To do this, run the same command with --yes.'

export const printRows = (rows: readonly Row[]): string =>
  rows.map(([subject, text]) => `${subject.padEnd(9)} ${text}`).join('\n')

export const timeOf = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '')

export const listed = (names: readonly string[]): string =>
  names.length <= LISTED_MAX
    ? names.join(', ')
    : `${names.slice(0, LISTED_MAX).join(', ')} and ${names.length - LISTED_MAX} more`

export const osdNames = (osds: readonly number[]): string => listed(osds.map((osd) => `osd.${osd}`))
