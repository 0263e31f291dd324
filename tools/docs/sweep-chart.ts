/** Draws the results of `make sweep` as a heat map in SVG: a block for each series, with a column for each of its values. */
import type { Table } from '../bench/figures.ts'
import { type Cell, cellOf, seriesTitle, valuesOf } from '../sim/sweep/cell.ts'
import { isWorse, MARGIN } from '../sim/sweep/outcome.ts'
import { type Experience, parseExperience } from '../sim/sweep/waits.ts'

interface Result {
  readonly cell: Cell
  readonly ours: Experience
  readonly control: Experience
}

/** By our blocked share less the control's, in points. */
const SHADES = [
  { upTo: -40, colour: '#6baed6', text: '40 points or more below' },
  { upTo: -MARGIN.blocked - 1, colour: '#c6dbef', text: `over ${MARGIN.blocked} below` },
  { upTo: MARGIN.blocked, colour: '#f0f0f0', text: `within ${MARGIN.blocked}` },
  { upTo: Infinity, colour: '#fdae6b', text: `over ${MARGIN.blocked} above the model` },
]
const WORSE = 'stroke="#b2182b" stroke-width="2"'
const [LEFT, COLUMN, LINE, TOP, GAP] = [130, 68, 19, 72, 8]
const WIDTH = LEFT + COLUMN * valuesOf('fsync').length + 10

const label = (x: number, y: number, text: string, attributes = ''): string =>
  `<text x="${x}" y="${y}"${attributes}>${text}</text>`

const box = (x: number, y: number, width: number, colour: string, isMarked = false): string =>
  `<rect x="${x + 1}" y="${y - 13}" width="${width - 3}" height="${LINE - 2}" fill="${colour}"${isMarked ? ` ${WORSE}` : ''}/>`

const centred = (column: number, y: number, text: string): string =>
  label(LEFT + COLUMN * column + COLUMN / 2, y, text, ' text-anchor="middle"')

const blockOf = ({ cell }: Result): string => `${seriesTitle(cell)}${cell.victim === 'all' ? ', all' : ''}`
const rowOf = ({ cell }: Result): string =>
  cell.layout === 'three' ? `three, ${cell.victim}` : 'five or stretch'

const drawResult = (result: Result, y: number): readonly string[] => {
  const { cell, ours, control } = result
  const column = valuesOf(cell.kind).indexOf(cell.value)
  const difference = ours.lasting.blocked - control.lasting.blocked
  const { colour = 'none' } = SHADES.find(({ upTo }) => difference <= upTo) ?? {}
  const place =
    cell.layout === 'three'
      ? ''
      : `${cell.layout === 'five' ? '5' : 'S'}${cell.victim === 'leader' ? 'L' : 'P'} `
  return [
    box(LEFT + COLUMN * column, y, COLUMN, colour, isWorse(result)),
    centred(column, y, `${place}${ours.lasting.blocked}/${control.lasting.blocked}`),
  ]
}

const LEGEND = [
  label(
    10,
    18,
    'Percent of the time that a client is blocked: Monclave/model of ceph-mon. 5: five monitors, S: stretch mode, L: leader, P: peon.',
  ),
  ...SHADES.flatMap(({ colour, text }, at) => [
    box(10 + 185 * at, 42, 18, colour),
    label(32 + 185 * at, 42, text),
  ]),
  box(780, 42, 18, 'none', true),
  label(802, 42, 'worse, in share or longest wait'),
]

export const sweepChart = ([, ...rows]: Table): string => {
  const results = rows.map(([title = '', ours = '', control = '']): Result => ({
    cell: cellOf(title),
    ours: parseExperience(ours),
    control: parseExperience(control),
  }))
  const lines: string[] = []
  let y = TOP
  for (const block of new Set(results.map(blockOf))) {
    const own = results.filter((result) => blockOf(result) === block)
    lines.push(label(10, y, block, ' font-weight="bold"'))
    for (const [column, value] of [...new Set(own.map(({ cell }) => cell.value))].entries())
      lines.push(centred(column, y, `${value} ${own[0]?.cell.kind === 'loss' ? '%' : 's'}`))
    for (const row of new Set(own.map(rowOf))) {
      y += LINE
      lines.push(label(20, y, row))
      for (const result of own) if (rowOf(result) === row) lines.push(...drawResult(result, y))
    }
    y += LINE + GAP
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${y - GAP}" font-family="sans-serif" font-size="11" fill="#222">`,
    `<rect width="${WIDTH}" height="${y - GAP}" fill="#fff"/>`,
    ...LEGEND,
    ...lines,
    '</svg>\n',
  ].join('\n')
}
