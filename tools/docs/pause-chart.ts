/** Draws the timelines of the worst trials of I/O pauses as SVG: a panel for each set of timers, with a bar for each program. */
import type { Table } from '../bench/figures.ts'

const PHASES = [
  { text: 'electing a leader', colour: '#d55e00' },
  { text: 'waiting for reports or a grace period', colour: '#bbb' },
  { text: 'new maps, peering, reconnecting to a monitor', colour: '#0072b2' },
]
const [WIDTH, LEFT, PANEL, BAR, TOP, ROW, LINE] = [960, 330, 315, 250, 62, 40, 15]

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

/** The table has two columns for each set of timers. The two bars of a row in a panel have their own scale. */
export const pauseChart = ([head = [], ...rows]: Table): string => {
  const panels = [0, 1]
  const height = TOP + ROW * rows.length
  const lines = rows.flatMap(([title = '', ...cells], row) => {
    const y = TOP + ROW * row
    return [
      label(10, y + 7, title),
      ...['Monclave', 'ceph-mon'].map((name, i) => label(LEFT - 6, y + LINE * i, name, 'end')),
      ...panels.flatMap((panel) => {
        const pair = cells.slice(2 * panel, 2 * panel + 2).map((cell) => cell.split(', ').map(Number))
        return pair.flatMap((ends, i) =>
          bar(LEFT + PANEL * panel, y + LINE * i, ends, BAR / Math.max(...pair.flat())),
        )
      }),
    ]
  })
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="12" fill="#222">`,
    `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
    ...PHASES.flatMap(({ text, colour }, i) => [
      box(LEFT + PANEL * (i - 1), 18, 12, colour),
      label(LEFT + PANEL * (i - 1) + 18, 18, text),
    ]),
    ...panels.map((panel) =>
      label(LEFT + PANEL * panel, 42, `worst trial, ${head[1 + 2 * panel]?.split(', ')[1]}`),
    ),
    ...lines,
    '</svg>\n',
  ].join('\n')
}
