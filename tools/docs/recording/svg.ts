/**
 * Draws terminals as one SVG that plays their output once and then stops. It has no script and loads nothing; its colours
 * follow the reader's light or dark mode. If the reader prefers reduced motion, it shows only the end.
 */
import { type Piece, type Shown, TerminalScreen } from './screen.ts'

export interface Terminal {
  readonly title: string
  /** Number of visible rows. */
  readonly height: number
  readonly pieces: readonly Piece[]
}

export const COLUMNS = 100

const [CHAR_WIDTH, LINE_HEIGHT, MARGIN, TITLE_HEIGHT, GAP] = [7.85, 17, 14, 26, 12] as const
const WIDTH = Math.ceil(COLUMNS * CHAR_WIDTH + 2 * MARGIN)

const STYLE = `
  .window { fill: #f6f8fa; stroke: #d1d9e0 }
  text { fill: #1f2328; font: 13px ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', monospace; white-space: pre }
  .title { fill: #59636e }
  .typed { font-weight: 600 }
  .stays { animation: stays 1ms backwards }
  .goes { visibility: hidden; animation-name: goes }
  @keyframes stays { from { visibility: hidden } }
  @keyframes goes { from, to { visibility: visible } }
  @media (prefers-color-scheme: dark) {
    .window { fill: #151b23; stroke: #3d444d }
    text { fill: #f0f6fc }
    .title { fill: #9198a1 }
  }
  @media (prefers-reduced-motion: reduce) { .stays, .goes, .moves { animation: none !important } }`

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')

const seconds = (time: number): string => `${Number(time.toFixed(2))}s`

const textOf = ({ row, text, from, until }: Shown): string => {
  const typed = text.startsWith('$ ') ? ' typed' : ''
  const y = (row + 1) * LINE_HEIGHT - 4
  const [kind, lasting] =
    until === undefined ? ['stays', ''] : ['goes', `;animation-duration:${seconds(until - from)}`]
  const style = `animation-delay:${seconds(from)}${lasting}`
  return `<text class="${kind}${typed}" y="${y}" style="${style}">${escaped(text)}</text>`
}

/** The CSS animation `name`, which scrolls the rows up by one at each of the given times. */
const scrolling = (name: string, scrolls: readonly number[]): string => {
  const total = scrolls.at(-1)
  if (total === undefined) return ''
  const move = (count: number): string => `{ transform: translateY(${-count * LINE_HEIGHT}px) }`
  const steps = scrolls.map((at, i) => `${((at / total) * 100).toFixed(3)}% ${move(i + 1)}`)
  return `
  .${name} { transform: translateY(${-scrolls.length * LINE_HEIGHT}px); animation: ${name} ${seconds(total)} step-end backwards }
  @keyframes ${name} { 0% ${move(0)} ${steps.join(' ')} }`
}

export const recordingSvg = (description: string, terminals: readonly Terminal[]): string => {
  let top = 1
  let style = STYLE
  const windows = terminals.map(({ title, height, pieces }, i) => {
    const screen = new TerminalScreen(COLUMNS)
    for (const piece of pieces) screen.write(piece)
    style += scrolling(`moves${i}`, screen.scrolls(height))
    const inner = height * LINE_HEIGHT
    const outer = TITLE_HEIGHT + inner + MARGIN
    const y = top
    top += outer + GAP
    return `<rect class="window" x="1" y="${y}" width="${WIDTH - 2}" height="${outer}" rx="8"/>
<text class="title" x="${MARGIN}" y="${y + 18}">${escaped(title)}</text>
<svg x="${MARGIN}" y="${y + TITLE_HEIGHT}" width="${WIDTH - 2 * MARGIN}" height="${inner}"><g class="moves moves${i}">
${screen.shown().map(textOf).join('\n')}
</g></svg>`
  })
  return `<svg xmlns="http://www.w3.org/2000/svg" xml:space="preserve" width="${WIDTH}" height="${top}" viewBox="0 0 ${WIDTH} ${top}" role="img">
<title>${escaped(description)}</title>
<style>${style}
</style>
${windows.join('\n')}
</svg>
`
}
