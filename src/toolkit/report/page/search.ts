/** Searches the events for a version, such as `12` or `v12`, a number such as `#12`, or for a part of an action's name or of its note. */
import { el } from './dom.ts'
import type { Rows } from './rows.ts'
import type { Trace } from './trace.ts'

/** Returns the first match that passes the filters after the event `from`; the search continues at the beginning. */
const findNext = (trace: Trace, rows: Rows, query: string, from: number): number | undefined => {
  const version = /^v?(\d+)$/.exec(query)?.[1]
  const matches = (event: number): boolean => {
    if (query.startsWith('#')) return query === `#${trace.numberOf(event)}`
    const note = trace.noteOf(event)
    return version === undefined
      ? `${trace.actionOf(event).name} ${note}`.toLowerCase().includes(query)
      : note.split(/[ ,]/).includes(`v${version}`)
  }
  for (let offset = 1; offset <= trace.eventCount; offset++) {
    const event = (from + offset) % trace.eventCount
    if (matches(event) && rows.rowOf(event) !== undefined) return event
  }
  return undefined
}

/** Creates the search field. Enter selects the next match. */
export const searchView = (
  trace: Trace,
  shown: () => { readonly rows: Rows; readonly chosen: number },
  choose: (event: number) => void,
): HTMLElement => {
  const label = 'Find a version, number or action'
  const input = el('input', { type: 'search', placeholder: 'v12, #3 or action', 'aria-label': label })
  input.addEventListener('input', () => input.setCustomValidity(''))
  input.addEventListener('keydown', ({ key }) => {
    if (key !== 'Enter') return
    const { rows, chosen } = shown()
    // The page prints numbers with separators.
    const query = input.value
      .trim()
      .toLowerCase()
      .replaceAll(/(?<=\d),(?=\d)/g, '')
    const event = findNext(trace, rows, query, chosen)
    input.setCustomValidity(
      event === undefined
        ? `No event ${rows.count < trace.eventCount ? 'that passes the filters ' : ''}matches.`
        : '',
    )
    if (event === undefined) input.reportValidity()
    else choose(event)
  })
  return input
}
