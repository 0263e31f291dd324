/** How a mode is drawn: a colour of the style sheet, and a width that distinguishes modes without colours. */
interface Tone {
  readonly name: string
  readonly label: string
  /** Width of the band, in pixels. */
  readonly width: number
}

const DOWN: Tone = { name: 'down', label: 'down', width: 2 }
const PROBING: Tone = { name: 'probing', label: 'probing', width: 4 }
const ELECTING: Tone = { name: 'electing', label: 'electing', width: 6 }
const PEON: Tone = { name: 'peon', label: 'peon', width: 6 }
const PEON_BUSY: Tone = { name: 'peon-busy', label: 'peon, recovering or updating', width: 6 }
const LEADER: Tone = { name: 'leader', label: 'leader', width: 11 }
const LEADER_BUSY: Tone = { name: 'leader-busy', label: 'leader, recovering or committing', width: 11 }

/** All styles, in the order of the legend. */
export const TONES: readonly Tone[] = [LEADER, LEADER_BUSY, PEON, PEON_BUSY, ELECTING, PROBING, DOWN]

/** Returns the style of a mode of either statechart. */
export const toneOf = (mode: string): Tone => {
  if (mode === 'leader' || mode === 'leader.active') return LEADER
  if (mode.startsWith('leader')) return LEADER_BUSY
  if (mode === 'peon' || mode === 'peon.active') return PEON
  if (mode.startsWith('peon')) return PEON_BUSY
  if (mode === 'candidate' || mode === 'deferring' || mode === 'electing') return ELECTING
  return mode === 'probing' ? PROBING : DOWN
}
