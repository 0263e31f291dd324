/** Output of `monclave run`: permanent lines and, on a terminal, a status line below them. */
import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import * as E from 'fp-ts/lib/Either.js'

export interface Screen {
  /** Adds a permanent line. */
  readonly say: (text: string) => void
  /** Replaces the status line; prints nothing without a terminal. */
  readonly show: (text: string) => void
}

const COLUMNS_DEFAULT = 80

export const screenOn = (fd: number, columns: () => number | undefined): Screen => {
  let shown = 0
  // The reader of the output may have closed it; that must not crash this program.
  const write = (text: string): void => {
    E.tryCatch(() => writeSync(fd, text), String)
  }
  const clear = (): void => {
    if (shown > 0) write(`\r${' '.repeat(shown)}\r`)
    shown = 0
  }
  return {
    say: (text) => {
      clear()
      write(`${text}\n`)
    },
    show: (text) => {
      if (!isatty(fd)) return
      // A line that wraps could not be replaced.
      const width = columns() ?? 0
      const line = text.slice(0, (width > 0 ? width : COLUMNS_DEFAULT) - 1)
      write(`\r${line.padEnd(shown)}`)
      shown = line.length
    },
  }
}
