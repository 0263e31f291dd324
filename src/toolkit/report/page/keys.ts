/** Keyboard navigation in the chart. */
import type { Rows } from './rows.ts'
import { lastUpTo, type Trace } from './trace.ts'

interface Cursor {
  readonly trace: Trace
  readonly rows: Rows
  readonly chosen: number
  /** The number of rows that Page Up and Page Down move by. */
  readonly pageRows: number
}

/** Returns the event `steps` rows from the selected event, clamped to the first and last row. */
const eventAtOffset = ({ rows, chosen }: Cursor, steps: number): number => {
  // A hidden event lies between two rows.
  const row = lastUpTo(rows.events, chosen) + (steps < 0 && rows.rowOf(chosen) === undefined ? 1 : 0)
  return rows.event(Math.min(Math.max(0, row + steps), Math.max(0, rows.count - 1)))
}

/** Returns the next or the previous visible event of the selected event's monitor. */
const visibleNeighbour = ({ trace, rows, chosen }: Cursor, steps: 1 | -1): number | undefined => {
  const own = rows.events.filter((event) => trace.monitorOf(event) === trace.monitorOf(chosen))
  return steps > 0 ? own.find((event) => event > chosen) : own.findLast((event) => event < chosen)
}

/** For each key, a function that returns the event to select next; undefined or -1 when there is none. */
const KEY_BINDINGS: Readonly<Record<string, (cursor: Cursor) => number | undefined>> = {
  ArrowDown: (cursor) => eventAtOffset(cursor, 1),
  ArrowUp: (cursor) => eventAtOffset(cursor, -1),
  PageDown: (cursor) => eventAtOffset(cursor, cursor.pageRows),
  PageUp: (cursor) => eventAtOffset(cursor, -cursor.pageRows),
  Home: (cursor) => eventAtOffset(cursor, -Infinity),
  End: (cursor) => eventAtOffset(cursor, Infinity),
  'Shift ArrowDown': (cursor) => visibleNeighbour(cursor, 1),
  'Shift ArrowUp': (cursor) => visibleNeighbour(cursor, -1),
  ArrowLeft: ({ trace, chosen }) => trace.senderOf(chosen)?.event,
  ArrowRight: ({ trace, chosen }) => trace.receiversOf(chosen).find(({ event }) => event >= 0)?.event,
}

/** Installs the keyboard handler that moves the selection. Unbound keys are left to the browser. */
export const bindKeys = (list: HTMLElement, cursor: () => Cursor, choose: (event: number) => void): void => {
  document.addEventListener('keydown', (keyEvent) => {
    // Controls and the details keep their own keys.
    if (keyEvent.target !== list && keyEvent.target !== document.body) return
    if (keyEvent.ctrlKey || keyEvent.altKey || keyEvent.metaKey) return
    const binding = KEY_BINDINGS[keyEvent.shiftKey ? `Shift ${keyEvent.key}` : keyEvent.key]
    if (binding === undefined) return
    keyEvent.preventDefault()
    const position = cursor()
    const event = binding(position) ?? -1
    if (event >= 0 && position.rows.count > 0) choose(event)
  })
}
