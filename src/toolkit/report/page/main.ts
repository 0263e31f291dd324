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
import { coverageView, legendView, verdictView, worstVerdictOf } from './summary.ts'
import { Trace } from './trace.ts'
import { unpack } from './unpack.ts'

/** Follows links to events through the URL's fragment, so that the browser's Back button returns to the previous event. */
const followLinks = (goToAddress: () => void): void => {
  document.addEventListener('click', ({ target }) => {
    if (target instanceof HTMLAnchorElement && target.hash === location.hash) goToAddress()
  })
  addEventListener('hashchange', goToAddress)
}

const start = async (): Promise<void> => {
  const trace = new Trace(await unpack<PageData>('data'))
  const { title } = trace.data
  const [rejectedEvent] = trace.rejected
  let rows = new Rows(trace, { monitors: new Set(trace.eventsByMonitor.keys()), kind: 'all' })
  let chosen = 0

  const choose = (event: number, isCentred = true): void => {
    chosen = event
    history.replaceState(null, '', trace.addressOf(event))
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
  followLinks(() => {
    choose(trace.eventAt(location.hash) ?? chosen)
    chart.list.focus({ preventScroll: true })
  })
  choose(trace.eventAt(location.hash) ?? rejectedEvent ?? 0)
}

void start()
