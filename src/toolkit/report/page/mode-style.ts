import { NO_TRACE } from '../page-data.ts'

/** The style of a mode: a CSS class (`name`) for its colour, and a width that helps readers who cannot tell the colours apart. */
interface ModeStyle {
  readonly name: string
  readonly label: string
  /** Width of the band, in pixels. */
  readonly width: number
}

const UNKNOWN: ModeStyle = { name: 'unknown', label: 'no band: the monitor has no trace here', width: 0 }
const DOWN: ModeStyle = { name: 'down', label: 'down', width: 2 }
const PROBING: ModeStyle = { name: 'probing', label: 'probing', width: 4 }
const ELECTING: ModeStyle = { name: 'electing', label: 'electing', width: 6 }
const PEON: ModeStyle = { name: 'peon', label: 'peon', width: 6 }
const PEON_BUSY: ModeStyle = { name: 'peon-busy', label: 'peon, recovering or updating', width: 6 }
const LEADER: ModeStyle = { name: 'leader', label: 'leader', width: 11 }
const LEADER_BUSY: ModeStyle = { name: 'leader-busy', label: 'leader, recovering or committing', width: 11 }

/** All styles, in the order of the legend. */
export const MODE_STYLES: readonly ModeStyle[] = [
  LEADER,
  LEADER_BUSY,
  PEON,
  PEON_BUSY,
  ELECTING,
  PROBING,
  DOWN,
  UNKNOWN,
]

/** Returns the style of a mode of either statechart. */
export const styleOfMode = (mode: string): ModeStyle => {
  if (mode === NO_TRACE) return UNKNOWN
  if (mode === 'leader' || mode === 'leader.active') return LEADER
  if (mode.startsWith('leader')) return LEADER_BUSY
  if (mode === 'peon' || mode === 'peon.active') return PEON
  if (mode.startsWith('peon')) return PEON_BUSY
  if (mode === 'candidate' || mode === 'deferring' || mode === 'electing') return ELECTING
  return mode === 'probing' ? PROBING : DOWN
}
