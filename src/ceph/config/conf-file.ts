/**
 * ceph.conf: sections of `key = value` lines.
 *
 *   - `#` and `;` begin a comment, also inside quotes; a backslash escapes the character after it;
 *     at the end of a line it continues the line;
 *   - a value may be quoted with `"` or `'`; an unquoted value is trimmed;
 *   - blanks inside a key count as one underscore; if a key is repeated, its last value wins; sections with the same name are merged;
 *   - lines end in LF, CR LF or CR; the last line needs no line end;
 *   - a single `key = value` line may precede all sections, and counts as `global`.
 *
 * Source: ceph src/common/ConfUtils.cc IniGrammer.
 * Differs (accepts): This monitor accepts a ceph.conf with blanks before the `[` of a section, or with a last line that has no line end;
 *          Ceph does not.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBytes } from '#base/ordered.ts'
import { indexOfUnescaped } from '#base/text.ts'
import { finishWork, type Work } from '#base/work.ts'

/** section → key → value, as written; nothing is expanded or checked. */
export type ConfFile = ReadonlyMap<string, ReadonlyMap<string, string>>

export const EMPTY_CONF: ConfFile = new Map()

interface Line {
  /** The line without its comment and line end; escapes are not yet resolved. */
  readonly text: string
  /** 1-based. */
  readonly number: number
}

/** Parses the text of a ceph.conf; a Left contains Ceph's error message. */
export const parseConfFile = (text: string): E.Either<string, ConfFile> => finishWork(parseConfFileWork(text))

export function* parseConfFileWork(text: string): Work<E.Either<string, ConfFile>> {
  if (!text.isWellFormed())
    return E.left(`parse error: invalid UTF-8 found at line ${findMalformedLine(text)}`)
  const conf = new Map<string, Map<string, string>>()
  let section: string | undefined
  for (const line of linesOf(text)) {
    yield 1
    if (line.text.trim() === '') continue
    const heading = parseHeading(line)
    if (E.isLeft(heading)) return heading
    if (heading.right !== undefined) {
      section = heading.right
      if (!conf.has(section)) conf.set(section, new Map())
      continue
    }
    const entry = parseEntry(line)
    if (E.isLeft(entry)) return entry
    // Only one entry may precede the first section heading.
    if (section === undefined && conf.size > 0) return E.left(formatParseError('<eoi>', line.number, 1))
    const keys = conf.get(section ?? 'global') ?? new Map<string, string>()
    conf.set(section ?? 'global', keys.set(...entry.right))
  }
  return E.right(conf)
}

const OLD_SECTION = /^(mds|mon|osd)[^.]/

/**
 * Returns Ceph's warning about sections such as `[mon0]`, which are ignored; undefined when there are none.
 * Source: ceph src/common/ConfUtils.cc ConfFile::check_old_style_section_names.
 */
export const oldSectionWarning = (conf: ConfFile): string | undefined => {
  const names = [...conf.keys()].filter((name) => OLD_SECTION.test(name)).sort(byBytes)
  return names.length === 0
    ? undefined
    : `ERROR! old-style section name(s) found: ${names.join(', ')}. Please use the new style section names that include a period.`
}

/** Returns the values for a daemon: for each key, the value in the first of `sections` that defines the key. */
export const confValues = (conf: ConfFile, sections: readonly string[]): ReadonlyMap<string, string> =>
  new Map([...sections].reverse().flatMap((name) => [...(conf.get(name) ?? [])]))

const formatParseError = (what: string, line: number, position: number): string =>
  `parse error: expected '${what}' in line ${line} at position ${position}\n`

const findMalformedLine = (text: string): number =>
  text.split('\n').findIndex((line) => !line.isWellFormed()) + 1

// A backslash and the character after it, plain characters, or one special character.
const TOKEN_PATTERN = /\\[^\n]|[^\\\n#;]+|[^]/g

function* linesOf(text: string): Generator<Line> {
  let number = 1
  let startLine = 1
  let current = ''
  let inComment = false
  // Set by a token that is a lone backslash, which occurs only at the end of a line: a line continuation.
  let isContinued = false
  for (const [part] of text.replace(/\r\n?/g, '\n').matchAll(TOKEN_PATTERN)) {
    if (part === '\n') {
      number += 1
      if (isContinued) {
        isContinued = false
        continue
      }
      yield { text: current, number: startLine }
      current = ''
      inComment = false
      startLine = number
    } else if (!inComment) {
      inComment = part === '#' || part === ';'
      isContinued = part === '\\'
      if (!inComment && !isContinued) current += part
    }
  }
  if (isContinued) current += '\\'
  if (current !== '') yield { text: current, number: startLine }
}

const unescapeText = (text: string): string => text.replace(/\\(.)/gs, '$1')

const parseHeading = (line: Line): E.Either<string, string | undefined> => {
  const start = line.text.trimStart()
  if (!start.startsWith('[')) return E.right(undefined)
  const end = indexOfUnescaped(start, ']')
  if (end < 2) return E.left(formatParseError('"]"', line.number, line.text.length + 1))
  const rest = start.slice(end + 1)
  return rest.trim() === ''
    ? E.right(unescapeText(start.slice(1, end)))
    : E.left(formatParseError('<empty_line>', line.number, line.text.length - rest.length + 1))
}

const parseEntry = (line: Line): E.Either<string, readonly [key: string, value: string]> => {
  const end = indexOfUnescaped(line.text, '=[')
  const name = optionNameOf(line.text.slice(0, Math.max(end, 0)))
  if (name === '' || line.text.charAt(end) !== '=') return E.left(formatParseError('<eoi>', line.number, 1))
  const rest = line.text.slice(end + 1).trimStart()
  const quote = rest.charAt(0)
  if (quote !== '"' && quote !== "'") return E.right([name, unescapeText(rest).trim()])
  const closing = indexOfUnescaped(rest, quote, 1)
  if (closing < 0) return E.left(formatParseError(`"${quote}"`, line.number, line.text.length + 1))
  if (rest.slice(closing + 1).trim() !== '')
    return E.left(formatParseError('<empty_line>', line.number, line.text.length - rest.length + closing + 2))
  return E.right([name, unescapeText(rest.slice(1, closing)).trim()])
}

/** Normalizes an option name by replacing white space with underscores. Source: ceph src/common/ConfUtils.cc normalize_key_name. */
export const optionNameOf = (text: string): string => text.trim().replace(/\s+/g, '_')
