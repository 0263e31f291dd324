/** Keyboard navigation in the chart. */
import type { Rows } from './rows.ts'
import type { Trace } from './trace.ts'

interface Cursor {
  readonly trace: Trace
  readonly rows: Rows
  readonly chosen: number
  /** The number of rows that Page Up and Page Down move by. */
  readonly pageRows: number
}

/** Returns the event `steps` rows from the selected event, clamped to the first and last row. */
const eventAtOffset = ({ rows, chosen }: Cursor, steps: number): number =>
  rows.event(Math.min(Math.max(0, rows.nearest(chosen) + steps), Math.max(0, rows.count - 1)))

/** For each key, a function that returns the event to select next; undefined or -1 when there is none. */
const KEY_BINDINGS: Readonly<Record<string, (cursor: Cursor) => number | undefined>> = {
  ArrowDown: (cursor) => eventAtOffset(cursor, 1),
  ArrowUp: (cursor) => eventAtOffset(cursor, -1),
  PageDown: (cursor) => eventAtOffset(cursor, cursor.pageRows),
  PageUp: (cursor) => eventAtOffset(cursor, -cursor.pageRows),
  Home: (cursor) => eventAtOffset(cursor, -Infinity),
  End: (cursor) => eventAtOffset(cursor, Infinity),
  'Shift ArrowDown': ({ trace, chosen }) => trace.neighbour(chosen, 1),
  'Shift ArrowUp': ({ trace, chosen }) => trace.neighbour(chosen, -1),
  ArrowLeft: ({ trace, chosen }) => trace.senderOf(chosen)?.event,
  ArrowRight: ({ trace, chosen }) => trace.receiversOf(chosen).find(({ event }) => event >= 0)?.event,
}

/** Installs the keyboard handler that moves the selection. Unbound keys are left to the browser. */
export const bindKeys = (list: HTMLElement, cursor: () => Cursor, choose: (event: number) => void): void => {
  list.addEventListener('keydown', (keyEvent) => {
    if (keyEvent.ctrlKey || keyEvent.altKey || keyEvent.metaKey) return
    const binding = KEY_BINDINGS[keyEvent.shiftKey ? `Shift ${keyEvent.key}` : keyEvent.key]
    if (binding === undefined) return
    keyEvent.preventDefault()
    const position = cursor()
    const event = binding(position) ?? -1
    if (event >= 0 && position.rows.count > 0) choose(event)
  })
}
