/** Output of `monclave run`: permanent lines and, on a terminal, a status line below them. */
import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import * as E from 'fp-ts/lib/Either.js'
import { printable } from '#base/text.ts'

export interface Screen {
  /** Adds a permanent line. */
  readonly print: (text: string) => void
  /** Adds a permanent line about a failure. */
  readonly printError: (text: string) => void
  /** Replaces the status line; prints nothing without a terminal. */
  readonly setStatus: (text: string) => void
}

const COLUMNS_DEFAULT = 80

export const createScreen = (fd: number, columns: () => number | undefined, errorFd = 2): Screen => {
  let statusLength = 0
  // Ignore write errors: the reader may have closed the pipe, which must not crash this program.
  const write = (text: string, to = fd): void => {
    E.tryCatch(() => writeSync(to, text), String)
  }
  const clear = (): void => {
    if (statusLength > 0) write(`\r${' '.repeat(statusLength)}\r`)
    statusLength = 0
  }
  return {
    print: (text) => {
      clear()
      write(`${printable(text)}\n`)
    },
    printError: (text) => {
      clear()
      write(`${printable(text)}\n`, errorFd)
    },
    setStatus: (text) => {
      if (!isatty(fd)) return
      // Truncate the status to the terminal's width, because a wrapped line could not be overwritten.
      const width = columns() ?? 0
      const line = printable([text]).slice(0, (width > 0 ? width : COLUMNS_DEFAULT) - 1)
      write(`\r${line.padEnd(statusLength)}`)
      statusLength = line.length
    },
  }
}

/** The same screen, which also returns its last status line. */
export const rememberingStatus = ({ print, setStatus }: Pick<Screen, 'print' | 'setStatus'>) => {
  let status = ''
  return { print, setStatus: (text: string) => setStatus((status = text)), status: () => status }
}
