/**
 * A plain-text table: columns as wide as their widest cell, two spaces between them, every cell padded to its
 * column's width.
 *
 * Source: ceph src/common/TextTable.cc.
 */
import { type AnyRead, finishWork, mapItems, type Work } from './work.ts'

type Align = 'left' | 'right'

export interface Column {
  readonly heading: string
  readonly align: Align
  /** Alignment of the heading; `align` if absent. */
  readonly headingAlign?: Align
}

type Rows = readonly (readonly string[])[]

const SEPARATOR = '  '

// Returns the width of `text`, counted in bytes as in Ceph.
const widthOf = (text: string): number => Buffer.byteLength(text)

const padCell = (text: string, width: number, align: Align): string => {
  // Convert the width from bytes to UTF-16 code units, which padEnd and padStart count.
  const length = width - widthOf(text) + text.length
  return align === 'left' ? text.padEnd(length) : text.padStart(length)
}

/** Prints the table; every line ends in a newline. Each row must have one cell per column. */
export const printTable = (columns: readonly Column[], rows: Rows): string =>
  finishWork(renderTable(columns, rows))

/** Like `printTable`, but as interruptible `Work`, for thousands of rows. */
export function* printTableWork<Read extends AnyRead = never>(
  columns: readonly Column[],
  rows: Work<Rows, Read>,
): Work<string, Read> {
  return yield* renderTable(columns, yield* rows)
}

function* renderTable(columns: readonly Column[], rows: Rows): Work<string> {
  const widths = columns.map(({ heading }, i) =>
    rows.reduce((width, row) => Math.max(width, widthOf(row[i] ?? '')), widthOf(heading)),
  )
  const line = (cells: readonly string[], alignOf: (column: Column) => Align): string =>
    `${columns.map((column, i) => padCell(cells[i] ?? '', widths[i] ?? 0, alignOf(column))).join(SEPARATOR)}\n`
  const headings = columns.map(({ heading }) => heading)
  return [
    line(headings, ({ headingAlign, align }) => headingAlign ?? align),
    ...(yield* mapItems(rows, (row) => line(row, ({ align }) => align))),
  ].join('')
}
