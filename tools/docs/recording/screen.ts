/** Finds what the rows of a terminal showed, and when, from its output. */

/** Text of one terminal; `at` in seconds. */
export interface Piece {
  readonly at: number
  readonly text: string
}

/** A row's text from `from` until `until`, in seconds; to the end if `until` is undefined. */
export interface Shown {
  readonly row: number
  readonly text: string
  readonly from: number
  readonly until: number | undefined
}

/** Changes of a row within this time count as one. */
const FRAME_S = 0.08

/** Removes the escape sequences that colour text and move the cursor. */
const withoutEscapes = (text: string): string =>
  text
    .split('\u001b')
    .map((part, i) => (i === 0 ? part : part.replace(/^\[[\d;?]*[A-Za-z]/, '')))
    .join('')

interface Version {
  readonly from: number
  readonly text: string
}

export class TerminalScreen {
  private readonly columns: number
  private readonly rows: string[] = ['']
  private readonly versions: Version[][] = [[]]
  /** When each row was begun. */
  private readonly begun: number[] = [0]
  private row = 0
  private column = 0

  constructor(columns: number) {
    this.columns = columns
  }

  write({ at, text }: Piece): void {
    const touched = new Set<number>()
    for (const char of withoutEscapes(text)) {
      if (char === '\r') this.column = 0
      else if (char === '\b') this.column = Math.max(0, this.column - 1)
      else if (char === '\n') this.nextRow(at)
      else if (char >= ' ') {
        if (this.column === this.columns) {
          this.column = 0
          this.nextRow(at)
        }
        const old = (this.rows[this.row] ?? '').padEnd(this.column)
        this.rows[this.row] = old.slice(0, this.column) + char + old.slice(this.column + 1)
        this.column += 1
        touched.add(this.row)
      }
    }
    for (const row of touched) this.keep(row, at)
  }

  private nextRow(at: number): void {
    this.row += 1
    if (this.rows[this.row] !== undefined) return
    this.rows.push('')
    this.versions.push([])
    this.begun.push(at)
  }

  private keep(row: number, at: number): void {
    const versions = this.versions[row]
    const last = versions?.at(-1)
    const version = { from: at, text: (this.rows[row] ?? '').trimEnd() }
    if (last === undefined || at - last.from > FRAME_S) versions?.push(version)
    else versions?.splice(-1, 1, { ...version, from: last.from })
  }

  /** All text that was visible, row by row. */
  shown(): readonly Shown[] {
    return this.versions.flatMap((versions, row) =>
      versions
        .map(({ from, text }, i) => ({ row, text, from, until: versions[i + 1]?.from }))
        .filter(({ text }) => text !== ''),
    )
  }

  /** The times at which row `height` and each later row began: each time the view scrolls up by one row. */
  scrolls(height: number): readonly number[] {
    return this.begun.slice(height)
  }
}
