/**
 * The list of lines that our monitor and Ceph's must reply to in the same way: the text files in `lines/`, in the order of their
 * names.
 *
 * ```text
 * ## a title        begins a group; after it the whole state is compared
 * # a remark
 * osd stat          what one types after `ceph`
 * ~ because         the replies to the next line differ, and why
 * ? because         only names and types of fields are compared in the next line's JSON, and why
 * ! because         only the next line's error code is compared, and why
 * ```
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Line {
  readonly text: string
  /** Why the replies differ. */
  readonly differs?: string
  /** Why only the shape of the JSON is compared. */
  readonly shape?: string
  /** Why only the error code is compared. */
  readonly code?: string
}

export interface Group {
  readonly title: string
  readonly lines: readonly Line[]
}

const DIRECTORY = join(import.meta.dirname, 'lines')

const groupOf = (text: string): Group => {
  const [title = '', ...rows] = text.split('\n').map((row) => row.trim())
  const lines: Line[] = []
  let remark: Omit<Line, 'text'> = {}
  for (const row of rows.filter((row) => row !== '' && !row.startsWith('# ')))
    if (row.startsWith('~ ')) remark = { differs: row.slice(2) }
    else if (row.startsWith('? ')) remark = { shape: row.slice(2) }
    else if (row.startsWith('! ')) remark = { code: row.slice(2) }
    else {
      lines.push({ text: row, ...remark })
      remark = {}
    }
  return { title, lines }
}

export const LINE_GROUPS: readonly Group[] = readdirSync(DIRECTORY)
  .filter((name) => name.endsWith('.txt'))
  .sort()
  .flatMap((name) =>
    `\n${readFileSync(join(DIRECTORY, name), 'utf8')}`
      .split('\n## ')
      .slice(1)
      .map((text) => groupOf(text)),
  )
