/** Draws the timelines of the worst trials of I/O pauses as SVG: a bar for each row and program. */
import type { Table } from '../bench/figures.ts'

const PHASES = [
  { text: 'electing a leader', colour: '#d55e00' },
  { text: 'waiting for reports or a grace period', colour: '#bbb' },
  { text: 'new maps, peering, reconnecting to a monitor', colour: '#0072b2' },
]
const [WIDTH, LEFT, LEGEND, BAR, TOP, LINE, GAP] = [960, 490, 300, 410, 46, 15, 10]

const label = (x: number, y: number, text: string, anchor = 'start'): string =>
  `<text x="${x.toFixed(0)}" y="${y}" text-anchor="${anchor}">${text}</text>`

const box = (x: number, y: number, width: number, colour: string): string =>
  `<rect x="${x.toFixed(1)}" y="${y - 10}" width="${width.toFixed(1)}" height="12" fill="${colour}"/>`

/** `ends` are the seconds at which the phases end. */
const bar = (x: number, y: number, ends: readonly number[], scale: number): string[] => {
  const until = (phases: number): number => Math.max(0, ...ends.slice(0, phases))
  const total = until(PHASES.length)
  return [
    ...PHASES.map(({ colour }, i) => box(x + scale * until(i), y, scale * (until(i + 1) - until(i)), colour)),
    label(x + scale * total + 5, y, `${total.toFixed(1)} s`),
  ]
}

/** The bars of each row have their own scale. */
export const pauseChart = ([head = [], ...rows]: Table): string => {
  const programs = head.slice(1)
  const rowHeight = LINE * programs.length + GAP
  const height = TOP + rowHeight * rows.length
  const lines = rows.flatMap(([title = '', ...cells], row) => {
    const y = TOP + rowHeight * row
    const timelines = cells.map((cell) => cell.split(', ').map(Number))
    return [
      label(10, y, title),
      ...programs.map((name, i) => label(LEFT - 6, y + LINE * i, name.replace(/ [\d.]+/, ''), 'end')),
      ...timelines.flatMap((ends, i) => bar(LEFT, y + LINE * i, ends, BAR / Math.max(...timelines.flat()))),
    ]
  })
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="12" fill="#222">`,
    `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
    ...PHASES.flatMap(({ text, colour }, i) => [
      box(10 + LEGEND * i, 18, 12, colour),
      label(28 + LEGEND * i, 18, text),
    ]),
    ...lines,
    '</svg>\n',
  ].join('\n')
}
