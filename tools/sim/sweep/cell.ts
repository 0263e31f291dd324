/** The cells of the sweep: which fault, how strong, at which monitor, in which cluster, and for how long. */

/** Each timeout of the program has a value on either side: 0.2, 0.4, 0.5, 1, 1.5, 2, 3, 4, 5, 10, 15 and 20 s. */
export const SECONDS = [0.1, 0.3, 0.45, 0.7, 1.2, 1.7, 2.5, 3.5, 4.5, 7, 12, 17, 30] as const
const PERCENTS = [1, 5, 10, 20, 30, 50, 70] as const

export const LAYOUTS = ['three', 'five', 'stretch'] as const
export type Layout = (typeof LAYOUTS)[number]
export const sizeOf = (layout: Layout): number => (layout === 'three' ? 3 : 5)

/** The monitor that has the fault, by its role when the fault begins. */
export type Victim = 'leader' | 'peon' | 'all'

/** `outage`: the monitor reaches only clients. `link`: it loses one link, to a peon that is not the client's. */
export type Kind = 'fsync' | 'round trip' | 'loss' | 'pause' | 'outage' | 'link'

export interface Series {
  readonly kind: Kind
  /** For a fault that repeats: the seconds from its end to its next beginning. */
  readonly gap?: number
}

export interface Cell extends Series {
  readonly layout: Layout
  readonly victim: Victim
  /** In percent for `loss`, and else in seconds. */
  readonly value: number
}

const SERIES: readonly Series[] = [
  { kind: 'fsync' },
  { kind: 'round trip' },
  { kind: 'loss' },
  { kind: 'pause', gap: 3 },
  { kind: 'pause', gap: 12 },
  { kind: 'outage', gap: 0.7 },
  { kind: 'outage', gap: 3 },
  { kind: 'outage', gap: 12 },
  { kind: 'link', gap: 3 },
]

/** Pauses with such short gaps are a shortage of CPU time. */
const COMMON_SERIES: readonly Series[] = [{ kind: 'fsync' }, { kind: 'pause', gap: 0.1 }]
const COMMON_SECONDS_MAX = 4.5

export const valuesOf = (kind: Kind): readonly number[] => (kind === 'loss' ? PERCENTS : SECONDS)

const VICTIMS = ['leader', 'peon'] as const
/** Five monitors cost over twice the CPU time of three, so they get every third value of a series, and their layouts and victims take turns. */
const LARGE_PERIOD = 3
const LARGE_TURNS = LAYOUTS.slice(1).flatMap((layout) => VICTIMS.map((victim) => ({ layout, victim })))

const GRID: readonly Cell[] = [
  ...SERIES.flatMap((series, row) =>
    valuesOf(series.kind).flatMap((value, column) =>
      [
        ...VICTIMS.map((victim) => ({ layout: 'three', victim }) as const),
        ...LARGE_TURNS.filter(
          (_, turn) => LARGE_PERIOD * turn === (row + column + 1) % (LARGE_PERIOD * LARGE_TURNS.length),
        ),
      ].map((place) => ({ ...series, ...place, value })),
    ),
  ),
  ...COMMON_SERIES.flatMap((series) =>
    SECONDS.filter((value) => value <= COMMON_SECONDS_MAX).map((value): Cell => ({
      ...series,
      layout: 'three',
      victim: 'all',
      value,
    })),
  ),
]

/** Whether the cell has the same results as another. */
const isRedundant = ({ layout, victim, kind, gap, value }: Cell): boolean => {
  if (layout !== 'three' || victim === 'all') return false
  const column = valuesOf(kind).indexOf(value)
  // No commit uses the link between two peons.
  if (kind === 'link') return victim === 'peon' && column % 6 !== 0
  // The victims take turns where their role makes no difference: the quorum recovers in each gap, or the fault outlasts its timeouts.
  if (kind === 'loss' || !((gap ?? 0) >= 3 || value >= 12 || (gap !== undefined && value < 1))) return false
  return (column % 2 === 0) === (victim === (kind === 'pause' && gap === 3 ? 'leader' : 'peon'))
}

export const CELLS = GRID.filter((cell) => !isRedundant(cell))

export const seriesTitle = ({ kind, gap }: Series): string =>
  gap === undefined ? kind : `${kind}, gap ${gap} s`

/** As in `three, peon: outage, gap 3 s: 17 s`. */
export const titleOf = (cell: Cell): string =>
  `${cell.layout}, ${cell.victim}: ${seriesTitle(cell)}: ${cell.value} ${cell.kind === 'loss' ? '%' : 's'}`

export const cellOf = (title: string): Cell => {
  const cell = GRID.find((one) => titleOf(one) === title)
  if (cell === undefined) throw new Error(`the sweep has no cell '${title}'`)
  return cell
}

export interface Schedule {
  /** The time for the first failover, and the time after it in which the fault has its lasting effect. Both are whole periods. */
  readonly onsetMs: number
  readonly lastingMs: number
  /** In each period, the fault lasts for `onMs`, and is then absent for `offMs`. */
  readonly periods: number
  readonly onMs: number
  readonly offMs: number
}

/** Ceph's first failover takes 15 s. A short fault cannot cause one, and shows its effect sooner. */
export const scheduleOf = ({ kind, value, gap }: Cell): Schedule => {
  const seconds = kind === 'loss' ? value / 5 : value
  const periodMs = gap === undefined ? 1000 : Math.round(1000 * (value + gap))
  const wholePeriodsMs = (length: number): number => Math.ceil((1000 * length) / periodMs) * periodMs
  const onsetMs = wholePeriodsMs(Math.min(20, 3 + 4 * seconds))
  const lastingMs = wholePeriodsMs(Math.min(40, 8 + 8 * seconds))
  const totalMs = onsetMs + lastingMs
  return gap === undefined
    ? { onsetMs, lastingMs, periods: 1, onMs: totalMs, offMs: 0 }
    : { onsetMs, lastingMs, periods: totalMs / periodMs, onMs: 1000 * value, offMs: 1000 * gap }
}
