/** Parts of the generated pages. */

const row = (...cells: readonly string[]): string =>
  `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [row(...head), row(...head.map(() => '---')), ...rows.map((cells) => row(...cells))].join('\n')

export const code = (text: string): string => `\`${text}\``

const LINE_CHARACTERS_MAX = 130

/** `text` in lines, which are broken at blanks outside code. Lines after the first begin with `indent`. */
export const wrapped = (text: string, indent = ''): string =>
  (text.match(/(?:`[^`]*`|\S)+/g) ?? []).reduce((lines, word) => {
    const length = lines.length - lines.lastIndexOf('\n') - 1
    return lines + (length + 1 + word.length > LINE_CHARACTERS_MAX ? `\n${indent}` : ' ') + word
  })

/**
 * Replaces the text of `page` between `<!-- NAME -->` and `<!-- /NAME -->`, for each name in `parts`. Throws when a name
 * is not in the page.
 */
export const withParts = (page: string, parts: Readonly<Record<string, string>>): string =>
  Object.entries(parts).reduce((text, [name, part]) => {
    const [begin, end] = [`<!-- ${name} -->\n`, `<!-- /${name} -->\n`]
    const [from, to] = [text.indexOf(begin), text.indexOf(end)]
    if (from < 0 || to < from) throw new Error(`the page has no place for ${name}`)
    return `${text.slice(0, from + begin.length)}\n${part}\n\n${text.slice(to)}`
  }, page)
