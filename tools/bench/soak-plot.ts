/** The plot of `make bench ARGS="--rows soak"`, as SVG: a panel for each measure, and in it a line for each monitor. */
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import { TITLES } from './report.ts'

export const MEASURES = {
  memory: 'private memory (MiB)',
  descriptors: 'file descriptors',
  store: 'store (MiB)',
} as const
export type Measure = keyof typeof MEASURES

export interface Sample extends Readonly<Record<Measure, number>> {
  readonly name: string
  readonly minute: number
}

type Samples = ReadonlyMap<Implementation, readonly Sample[]>

const COLOURS = { ours: '#0072b2', real: '#d55e00' }
const [LEFT, WIDTH] = [50, 780]
const PANELS = [
  { measure: 'memory', top: 50, height: 260 },
  { measure: 'descriptors', top: 370, height: 100 },
  { measure: 'store', top: 530, height: 100 },
] as const

/** Round numbers from 0 to at least `max`. */
const ticksTo = (max: number): readonly number[] => {
  const power = 10 ** Math.max(0, Math.floor(Math.log10(max / 7)))
  const step = power * ([1, 2, 5].find((factor) => 7 * factor * power >= max) ?? 10)
  return Array.from({ length: Math.ceil(max / step) + 1 }, (_, i) => i * step)
}

const label = (x: number, y: number, text: string | number, anchor = 'start', colour = '#222'): string =>
  `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="${colour}">${text}</text>`

export const soakPlot = (samples: Samples, loadMinutes: number, minutes: number): string => {
  const x = (minute: number): number => Math.round(LEFT + (WIDTH * minute) / minutes)
  const panels = PANELS.flatMap(({ measure, top, height }) => {
    const ticks = ticksTo([...samples.values()].flat().reduce((max, one) => Math.max(max, one[measure]), 1))
    const y = (value: number): number => Math.round(top + height * (1 - value / Math.max(...ticks)))
    const lines = [...samples].reverse().flatMap(([implementation, all]) =>
      [...new Set(all.map(({ name }) => name))].map((mon, rank) => {
        const points = all
          .filter(({ name }) => name === mon)
          .map((one) => `${x(one.minute)},${y(one[measure])}`)
        return `<polyline fill="none" stroke="${COLOURS[implementation]}" opacity="${rank === 0 ? 1 : 0.35}" points="${points.join(' ')}"/>`
      }),
    )
    return [
      label(LEFT, top - 10, MEASURES[measure]),
      `<path d="M${x(loadMinutes)} ${top}H${x(minutes)}v${height}H${x(loadMinutes)}z" fill="#eee"/>`,
      ...ticks.map(
        (tick) =>
          `<path d="M${LEFT} ${y(tick)}h${WIDTH}" stroke="#ddd"/>${label(LEFT - 6, y(tick) + 4, tick, 'end')}`,
      ),
      ...ticksTo(minutes)
        .filter((tick) => tick <= minutes)
        .map((tick) => label(x(tick), top + height + 16, tick, 'middle')),
      ...lines,
    ]
  })
  return [
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 850 675" font-family="sans-serif" font-size="12">',
    '<rect width="850" height="675" fill="#fff"/>',
    ...[...samples.keys()].map((name, i) =>
      label(LEFT + 120 * i, 18, `— ${TITLES[name]}`, 'start', COLOURS[name]),
    ),
    label(LEFT + WIDTH, 18, 'dark: leader; light: peons; shaded: no load', 'end'),
    ...panels,
    label(LEFT + WIDTH / 2, 666, 'minutes', 'middle'),
    '</svg>\n',
  ].join('\n')
}
