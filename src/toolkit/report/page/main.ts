/** The entry point of a trace's page: assembles its components and lets them all show the same selected event. */
import type { PageData } from '../page-data.ts'
import { Chart } from './chart.ts'
import { Details } from './details.ts'
import { formatCount, el } from './dom.ts'
import { filtersView } from './filters.ts'
import { bindKeys } from './keys.ts'
import { Overview } from './overview.ts'
import { Rows } from './rows.ts'
import { searchView } from './search.ts'
import { coverageView, firstRejected, legendView, verdictView, worstVerdictOf } from './summary.ts'
import { Trace } from './trace.ts'
import { unpack } from './unpack.ts'

/** Returns the event in the URL's fragment, which counts from 1; undefined if the fragment is not an event number. */
const eventInHash = (): number | undefined => {
  const [, number] = /^#(\d+)$/.exec(location.hash) ?? []
  return number === undefined ? undefined : Number(number) - 1
}

/**
 * Follows links to events through the URL's fragment, so that the browser's Back button returns to the previous event.
 * The first callback returns the selected event; the second selects an event.
 */
const followLinks = (chosen: () => number, goToEvent: (event: number) => void): void => {
  document.addEventListener('click', ({ target }) => {
    if (!(target instanceof HTMLAnchorElement)) return
    if (target.hash === location.hash) goToEvent(chosen())
  })
  addEventListener('hashchange', () => goToEvent(eventInHash() ?? chosen()))
}

const start = async (): Promise<void> => {
  const trace = new Trace(await unpack<PageData>('data'))
  const { title, checks } = trace.data
  const rejectedEvent = firstRejected(checks)
  let rows = new Rows(trace, { monitors: new Set(trace.eventsByMonitor.keys()), kind: 'all' })
  let chosen = 0

  const choose = (event: number, isCentred = true): void => {
    chosen = event
    history.replaceState(null, '', `#${event + 1}`)
    chart.select(event, isCentred)
    void details.show(event)
    updateStatus()
  }
  const chart = new Chart(trace, rows, (event) => choose(event, false))
  const details = new Details(trace)
  const overview = new Overview(trace, (part) => chart.scrollTo(part))
  chart.element.addEventListener('drawn', () => overview.setWindow(chart.window))

  const updateStatus = (): void => {
    const isShown = rows.rowOf(chosen) !== undefined
    const text = `${formatCount(rows.count)} of ${formatCount(trace.eventCount)} events${isShown ? '' : '; the selected event is hidden'}`
    if (status.textContent !== text) status.textContent = text
  }
  const show = (next: Rows): void => {
    rows = next
    updateStatus()
    chart.setRows(rows)
    overview.setRows(rows, rejectedEvent)
  }
  const status = el('p', { role: 'status', class: 'quiet' })

  bindKeys(
    chart.list,
    () => ({ trace, rows, chosen, pageRows: chart.pageRows }),
    (event) => choose(event, false),
  )

  document.title = `${title}: trace of ${trace.eventsByMonitor.length} monitors`
  document.body.append(
    el(
      'header',
      {},
      el('h1', {}, 'Trace of a quorum ', el('small', {}, title)),
      verdictView(trace),
      el(
        'div',
        { class: 'tools' },
        filtersView(trace, (filter) => show(new Rows(trace, filter))),
        searchView(trace, () => ({ rows, chosen }), choose),
        status,
        ...(trace.data.transitions.length === 0 ? [] : coverageView(trace)),
        ...legendView(),
      ),
    ),
    el('main', { class: worstVerdictOf(trace.data) }, overview.element, chart.element, details.element),
  )
  show(rows)
  const goToEvent = (event: number): void => choose(Math.min(Math.max(0, event), trace.eventCount - 1))
  followLinks(
    () => chosen,
    (event) => {
      goToEvent(event)
      chart.list.focus({ preventScroll: true })
    },
  )
  goToEvent(eventInHash() ?? rejectedEvent ?? 0)
}

void start()
