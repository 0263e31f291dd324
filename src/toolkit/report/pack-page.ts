/**
 * Puts a page's data into its template: compressed, base64-encoded, in elements that browsers neither display nor execute. Complete trace
 * lines are in separate blocks, which the page unpacks when the user selects one of their events.
 */
import { deflateSync } from 'node:zlib'
import type { Page } from './make-page.ts'
import type { PageLine } from './page-data.ts'

/** Marks the place of the data in the template. */
const DATA_MARKER = '<!-- data -->'

const packElement = (name: string, value: unknown): string =>
  `<script type="text/plain" id="${name}">${deflateSync(JSON.stringify(value)).toString('base64')}</script>`

/** Returns the page as HTML. */
export const packPage = (template: string, { data, lines, originOf }: Page): string => {
  const blocks: string[] = []
  const withOrigin = (line: PageLine): PageLine => ({ ...line, origin: originOf?.(line) })
  for (let first = 0; first < lines.length; first += data.linesPerBlock)
    blocks.push(
      packElement(`block-${blocks.length}`, lines.slice(first, first + data.linesPerBlock).map(withOrigin)),
    )
  // The replacement is a function, because `replace` would interpret dollar signs in a string.
  return template.replace(DATA_MARKER, () => [packElement('data', data), ...blocks].join('\n'))
}
