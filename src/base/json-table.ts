/**
 * A JSON value as Ceph's TableFormatter prints it: one row, with a column for each scalar. A column is named after the
 * value's field and its sections, innermost first, and numbered among the columns of the same name: `mons:monmap:name[1]`.
 *
 * Source: ceph src/common/Formatter.cc TableFormatter.
 * Differs (output): In the formats `table` and `table-kv`, Ceph names some columns after the section that follows the value;
 *          this monitor names each column after the section that contains its value.
 */
import type { Json } from './json.ts'
import { fieldsOf, plainText, type XmlNames } from './xml.ts'

interface Column {
  readonly name: string
  readonly text: string
}

const columnsOf = (value: Json, { root, nameItems }: XmlNames): Generator<Column> => {
  const counts = new Map<string, number>()
  function* visit(name: string, node: Json, parent: string, outer: string): Generator<Column> {
    const fields = fieldsOf(name, node, parent, nameItems)
    if (fields !== undefined) {
      const inner = `${name}:${outer}`
      for (const [field, item] of fields) yield* visit(field, item, name, inner)
      return
    }
    const path = `${outer}${name}`
    const count = counts.get(path) ?? 0
    counts.set(path, count + 1)
    yield { name: `${path}[${count}]`, text: plainText(node) }
  }
  return visit(root, value, '', '')
}

/** Returns the number of characters, counted as code points: a surrogate pair counts once. */
const widthOf = (text: string): number => text.length - (text.match(/[^\0-\uffff]/gu)?.length ?? 0)

type PrintCell = (column: Column, width: number) => string

const printBorder: PrintCell = (_column, width) => `${'-'.repeat(width + 1)}+`
const padCell = (text: string, width: number): string => ` ${text}${' '.repeat(width - widthOf(text))}|`

const TABLE_LINES: readonly (readonly [start: string, PrintCell])[] = [
  ['+', printBorder],
  ['|', ({ name }, width) => padCell(name, width)],
  ['+', printBorder],
  ['|', ({ text }, width) => padCell(text, width)],
  ['+', printBorder],
]

/**
 * Yields a table with a border in chunks; nothing for a value without fields. There may be millions of columns, so they are generated again
 * for each line instead of being stored.
 */
export function* tableChunks(value: Json, names: XmlNames): Generator<string> {
  for (const [start, print] of TABLE_LINES)
    yield* rowChunks(columnsOf(value, names), start, (column) =>
      print(column, Math.max(widthOf(column.name), widthOf(column.text)) + 2),
    )
}

/** Yields the table's columns on a single line, each as `key::name="value"`. */
export const keyValueChunks = (value: Json, names: XmlNames): Generator<string> =>
  rowChunks(columnsOf(value, names), '', ({ name, text }) => `key::${name}="${text}" `)

function* rowChunks(
  columns: Iterable<Column>,
  start: string,
  print: (column: Column) => string,
): Generator<string> {
  let count = 0
  for (const column of columns) yield (count++ === 0 ? start : '') + print(column)
  if (count > 0) yield '\n'
}
