/** Every note of src/ that begins with `Differs`, on one page: how this monitor differs from Ceph's, and in which file. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { wrapped } from './markdown.ts'

/** The sections of the page, by the word that each note has in brackets, as in `Differs (timing): …`. */
export const EFFECTS = new Map([
  ['refuses', 'Refuses what Ceph accepts, or lacks what Ceph has'],
  ['accepts', 'Accepts what Ceph refuses'],
  ['safe', 'Right where Ceph crashes, hangs, or loses or damages data'],
  ['timing', 'Same result at another time'],
  ['output', 'Other results and output'],
])

interface Note {
  /** The path below src/. */
  readonly file: string
  /** The word in brackets, empty if there is none. */
  readonly effect: string
  readonly text: string
}

const START = /^\s*(?:\/\/|\/?\*+) .*?\bDiffers\b(?: \((\w*)\))?:?\s*(.*)$/
const COMMENT = /^\s*(?:\/\/|\*(?!\/)) *(.*)$/
const LABEL = /^[A-Z][a-z]+(?: \(\w+\))?:\s/

/**
 * The note that begins with `first` and continues in `lines`. It ends with its paragraph, or where another label begins.
 */
const textOf = (first: string, lines: readonly string[]): string => {
  const words = [first]
  for (const line of lines) {
    const text = COMMENT.exec(line)?.[1]?.trim() ?? ''
    if (text === '' || LABEL.test(text)) break
    words.push(text)
  }
  const text = words.join(' ').replace(/ Source: .*$| *\*\/$/, '')
  return text.slice(0, 1).toUpperCase() + text.slice(1)
}

const notesOf = (file: string): readonly Note[] => {
  const lines = readFileSync(join('src', file), 'utf8').split('\n')
  return lines.flatMap((line, at) => {
    const [, effect = '', first] = START.exec(line) ?? []
    return first === undefined ? [] : [{ file, effect, text: textOf(first, lines.slice(at + 1)) }]
  })
}

const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .sort()

export const NOTES: readonly Note[] = files.flatMap(notesOf)

const section = ([effect, title]: readonly [effect: string, title: string]): string => {
  const items = NOTES.filter((note) => note.effect === effect).map(({ file, text }) =>
    wrapped(`- ${text.replace(/\bthis monitor\b/gi, 'Monclave')} ([${file}](../src/${file}))`, '  '),
  )
  return `## ${title}\n\n${items.join('\n')}`
}

export const divergencePage = (): string => `# Differences from Ceph's monitor

Every intended difference, by its effect; any other is a bug. [releases.md](releases.md#differences-within-a-release) covers point releases.
\`make pages\` generates this page from notes in the source.

${[...EFFECTS].map(section).join('\n\n')}
`
