/** Runs `monclave check-logs` on lines, in this process. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { checkLogs, type CheckOptions } from '#conformance/cli/check-logs.ts'

export interface Checked {
  /** Undefined when the input is refused. */
  readonly code: number | undefined
  readonly text: string
}

export const checkedFiles = async (
  files: readonly string[],
  options: CheckOptions = {},
): Promise<Checked> => {
  const said: string[] = []
  const code = await checkLogs(files, options, (text) => said.push(text))
  return E.isLeft(code) ? { code: undefined, text: code.left } : { code: code.right, text: said.join('\n') }
}

/** In the text, the files are called `0.log`, `1.log`, …. */
export const checked = async (
  logs: readonly (readonly string[])[],
  options: CheckOptions = {},
): Promise<Checked> => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'check-logs-'))
  const directory = temporary.path
  const files = logs.map((lines, at) => {
    const file = join(directory, `${at}.log`)
    writeFileSync(file, `${lines.join('\n')}\n`)
    return file
  })
  const { code, text } = await checkedFiles(files, options)
  return { code, text: text.replaceAll(`${directory}/`, '') }
}
