/**
 * Reads AWS's configuration and credentials files. The JavaScript SDK's reader is not used: it takes a file that it cannot read for an
 * empty one, and skips lines that the AWS command line accepts, such as keys in capitals. A vault would then go to Amazon.
 *
 * Source: Python's configparser, which botocore uses; @smithy/core parseIni, for comments and nested keys.
 */
import { readFile, stat } from 'node:fs/promises'

interface AwsLine {
  readonly number: number
  /** Such as `default` or `profile work`; undefined before the first heading, and after a damaged one. */
  readonly section: string | undefined
  /** In lower case, and `s3.addressing_style` if nested. The whole line if it has no value. */
  readonly key: string
  readonly value: string
}

export interface AwsFile {
  readonly path: string
  readonly lines: readonly AwsLine[]
  /** Why the file could not be read. */
  readonly error: { readonly message: string; readonly exists: boolean } | undefined
}

const unquoted = (text: string): string => text.replace(/^(["'])(.*)\1$/, '$2')

const parseAwsFile = (text: string): readonly AwsLine[] => {
  const lines: AwsLine[] = []
  let section: string | undefined
  let parent: { readonly key: string; readonly indent: number } | undefined
  for (const [i, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.replace(/(?:^|\s)[;#].*/, '').trim()
    const indent = raw.search(/\S/)
    if (line.startsWith('[')) {
      section = /^\[(.*)\]/
        .exec(line)?.[1]
        ?.trim()
        .replace(/\s(.*)/, (_, name: string) => ` ${unquoted(name.trim())}`)
      parent = undefined
    } else if (line !== '') {
      const [, name = line, value = ''] = /^([^=:]*)[=:](.*)$/.exec(line) ?? []
      const own = name.trim().toLowerCase()
      if (indent <= (parent?.indent ?? 0)) parent = undefined
      const key = parent === undefined ? own : `${parent.key}.${own}`
      lines.push({ number: i + 1, section, key, value: unquoted(value.trim()) })
      if (/[=:]$/.test(line) && value === '') parent ??= { key, indent }
    }
  }
  return lines
}

/** PowerShell writes UTF-16. The decoder drops a byte order mark. */
const decode = (bytes: Buffer): string => {
  const isBigEndian = bytes[0] === 0xfe || bytes[0] === 0
  return new TextDecoder(bytes.includes(0) ? (isBigEndian ? 'utf-16be' : 'utf-16le') : 'utf-8').decode(bytes)
}

export const readAwsFile = async (path: string): Promise<AwsFile> => {
  try {
    return { path, lines: parseAwsFile(decode(await readFile(path))), error: undefined }
  } catch (error) {
    const exists = (await stat(path).catch(() => undefined)) !== undefined
    return {
      path,
      lines: [],
      error: { message: error instanceof Error ? error.message : String(error), exists },
    }
  }
}

/** The values of the first of `sections` that has any; undefined if none has. */
export const sectionOf = (
  { lines }: AwsFile,
  ...sections: readonly string[]
): Readonly<Record<string, string>> | undefined =>
  sections
    .map((name) => lines.filter(({ section, value }) => section === name && value !== ''))
    .filter(({ length }) => length > 0)
    .map((found) => Object.fromEntries(found.map(({ key, value }) => [key, value])))[0]
