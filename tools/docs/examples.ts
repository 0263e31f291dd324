/** The examples of the manual, for the tests that run them. */
import { readdirSync, readFileSync } from 'node:fs'

/** The pages of the manual that are not in its generated reference. */
export const writtenPages = (): readonly string[] => [
  'README.md',
  'CHANGELOG.md',
  'SECURITY.md',
  '.github/CONTRIBUTING.md',
  'spec/README.md',
  ...readdirSync('docs')
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
]

export interface Example {
  /** The nearest heading above it. */
  readonly heading: string
  readonly language: string
  readonly text: string
}

/** The blocks of code in `page`, without its diagrams. */
export const examplesIn = (page: string): readonly Example[] => {
  const found = readFileSync(page, 'utf8').matchAll(/^#+ ([^\n]*)|^( *)```(\w*)\n(.*?)^ *```$/gms)
  const examples: Example[] = []
  let heading = ''
  for (const [, title, indent = '', language = '', text = ''] of found) {
    if (title !== undefined) heading = title
    else if (language !== 'mermaid')
      examples.push({ heading, language, text: text.replace(new RegExp(`^${indent}`, 'gm'), '') })
  }
  return examples
}

export interface ShownCommand {
  readonly line: string
  readonly output: readonly string[]
}

/** The lines of an `sh` block, or those of a `console` block that follow a prompt, each with the output that the page shows. */
export const commandsOf = ({ language, text }: Example): readonly ShownCommand[] =>
  text
    .split(language === 'sh' ? '\n' : /^[#$] /m)
    .filter((part) => part !== '')
    .map((part) => {
      const [line = '', ...output] = part.trimEnd().split('\n')
      return { line, output }
    })

/** In a line of output, `…` stands for any text, and a number for any number, which may change the blanks between columns. */
export const patternOf = (shown: string): RegExp =>
  new RegExp(
    shown
      .trim()
      .replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
      .replace(/\d+/g, '\\d+')
      .replace(/ {2,}/g, ' +')
      .replaceAll('…', '.*'),
  )

/** Whether `printed` has the lines `shown` and no others. A line `…` stands for any number of lines. */
export const isWholeOutput = (shown: readonly string[], printed: string): boolean => {
  const lines = shown.map((line) => (line === '…' ? '(?:.*\\n)*?' : ` *${patternOf(line).source}\\n`))
  return new RegExp(`^${lines.join('')}$`).test(printed.replace(/(?<=.)$/, '\n'))
}
