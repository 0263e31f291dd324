/** The controls that filter the chart's events by monitor and by kind. */
import { formatCount, el } from './dom.ts'
import { KINDS, type Filter } from './rows.ts'
import type { Trace } from './trace.ts'

const monitorBox = (name: string, onChange: () => void): readonly [HTMLInputElement, HTMLElement] => {
  const box = el('input', { type: 'checkbox', checked: '' })
  box.addEventListener('change', onChange)
  return [box, el('label', {}, box, ` ${name}`)]
}

const kindSelect = (trace: Trace): HTMLSelectElement => {
  const { actions, events } = trace.data
  const counts = actions.map(() => 0)
  for (const action of events.action) counts[action] = (counts[action] ?? 0) + 1
  const groups = (['election', 'paxos'] as const).map((machine) => {
    const options = actions.flatMap((action, index) =>
      action.machine === machine
        ? [
            el(
              'option',
              { value: `${machine} ${action.name}` },
              `${action.name} (${formatCount(counts[index] ?? 0)})`,
            ),
          ]
        : [],
    )
    return el('optgroup', { label: KINDS[machine] }, ...options)
  })
  const kinds = Object.entries(KINDS).map(([value, label]) => el('option', { value }, label))
  return el('select', {}, ...kinds, ...groups)
}

/** Creates the controls; `onChange` is called with the new filter after each change. */
export const filtersView = (trace: Trace, onChange: (filter: Filter) => void): HTMLElement => {
  const kind = kindSelect(trace)
  const notifyChange = (): void => {
    const monitors = boxes.flatMap(([box], monitor) => (box.checked ? [monitor] : []))
    onChange({ monitors: new Set(monitors), kind: kind.value })
  }
  const boxes = trace.eventsByMonitor.map((_, monitor) => monitorBox(trace.nameOf(monitor), notifyChange))
  kind.addEventListener('change', notifyChange)
  return el(
    'div',
    { class: 'filters', role: 'group', 'aria-label': 'Filters' },
    el('label', {}, 'Show ', kind),
    ...boxes.map(([, label]) => label),
  )
}
