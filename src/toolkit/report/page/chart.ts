/**
 * The sequence chart: time runs downwards, and each monitor has a column. The DOM contains only the visible rows and a
 * few around them.
 */
import { formatCount, el } from './dom.ts'
import { drawScene } from './drawing.ts'
import { computeGeometry, GUTTER_WIDTH, ROW_HEIGHT, type Geometry } from './geometry.ts'
import { styleOfMode } from './mode-style.ts'
import type { Rows } from './rows.ts'
import type { Trace } from './trace.ts'

/** The number of rows rendered beyond each edge of the viewport, so that short scrolls show no gap. */
const OVERSCAN_ROWS = 8

/** The scroll position of the list, and its visible height. Units: pixels. */
interface Viewport {
  readonly top: number
  readonly left: number
  readonly height: number
}

/** In a narrow column the middle part is shortened, and the remark that a monitor stops is not. */
const labelView = (name: string, note: string): HTMLElement => {
  const [, changes = '', ending = ''] = /^(.*?) ?(then .*)?$/.exec(note) ?? []
  return el(
    'span',
    { class: 'label' },
    el('b', {}, name),
    changes && el('span', { class: 'changes' }, ` ${changes}`),
    ending && ` ${ending}`,
  )
}

export class Chart {
  readonly element: HTMLElement
  private readonly trace: Trace
  private readonly choose: (event: number) => void
  private readonly heads = el('div', { class: 'heads' })
  private readonly pills: readonly HTMLElement[]
  private readonly svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg')
  private readonly content = el('div', { class: 'content', role: 'presentation' }, this.svg)
  readonly list: HTMLElement
  private readonly rowElements = new Map<number, HTMLElement>()
  private rows: Rows
  private chosen = -1
  private geometry: Geometry
  private isDrawScheduled = false
  private viewport: Viewport = { top: 0, left: 0, height: 0 }

  constructor(trace: Trace, rows: Rows, choose: (event: number) => void) {
    this.trace = trace
    this.rows = rows
    this.choose = choose
    this.geometry = computeGeometry(rows.monitors, 0)
    this.pills = trace.eventsByMonitor.map(() => el('span', { class: 'pill' }))
    this.heads.append(
      ...this.pills.map((pill, monitor) => el('div', {}, el('b', {}, trace.nameOf(monitor)), ' ', pill)),
    )
    this.svg.setAttribute('aria-hidden', 'true')
    this.list = el(
      'div',
      { class: 'list', role: 'listbox', tabindex: '0', 'aria-label': 'Events of all monitors, in order' },
      this.content,
    )
    this.element = el('section', { class: 'chart', 'aria-label': 'Sequence chart' }, this.heads, this.list)
    this.list.addEventListener('scroll', () => this.scheduleDraw())
    new ResizeObserver(() => this.measure()).observe(this.list)
  }

  /** Replaces the rows, and scrolls to the selected event. */
  setRows(rows: Rows): void {
    this.rows = rows
    for (const row of this.rowElements.values()) row.remove()
    this.rowElements.clear()
    this.content.style.height = `${rows.count * ROW_HEIGHT}px`
    for (const [monitor, head] of [...this.heads.children].entries())
      head.toggleAttribute('hidden', !rows.monitors.has(monitor))
    this.reveal(this.chosen, true)
    this.measure()
  }

  /** Marks an event and scrolls to it when it is not visible. */
  select(event: number, isCentred: boolean): void {
    this.rowElements.get(this.chosen)?.setAttribute('aria-selected', 'false')
    this.chosen = event
    this.reveal(event, isCentred)
    const x = this.geometry.line(this.trace.monitorOf(event))
    const { scrollLeft, clientWidth } = this.list
    if (clientWidth > 0 && (x < scrollLeft || x > scrollLeft + clientWidth))
      this.list.scrollLeft = x - clientWidth / 2
    this.draw()
  }

  /** The number of rows that Page Up and Page Down move by: one less than fit into the viewport. */
  get pageRows(): number {
    return Math.max(1, Math.floor(this.list.clientHeight / ROW_HEIGHT) - 1)
  }

  /** The start and end of the visible range, as fractions (0 to 1) of all rows. */
  get window(): readonly [number, number] {
    const { top, height } = this.viewport
    const totalHeight = Math.max(1, this.rows.count * ROW_HEIGHT)
    return [top / totalHeight, Math.min(1, (top + height) / totalHeight)]
  }

  /** Scrolls so that the given position, a fraction (0 to 1) of all rows, is centred. */
  scrollTo(fraction: number): void {
    this.list.scrollTop = fraction * this.rows.count * ROW_HEIGHT - this.list.clientHeight / 2
  }

  private reveal(event: number, isCentred: boolean): void {
    const top = this.rows.nearest(event) * ROW_HEIGHT
    const { scrollTop, clientHeight } = this.list
    const isVisible = top >= scrollTop && top + ROW_HEIGHT <= scrollTop + clientHeight
    if (isVisible) return
    if (isCentred) this.list.scrollTop = top - clientHeight / 2
    else this.list.scrollTop = top < scrollTop ? top : top + ROW_HEIGHT - clientHeight
  }

  private scheduleDraw(): void {
    if (this.isDrawScheduled) return
    this.isDrawScheduled = true
    requestAnimationFrame(() => {
      this.isDrawScheduled = false
      this.draw()
    })
  }

  private measure(): void {
    this.geometry = computeGeometry(this.rows.monitors, this.list.clientWidth)
    this.content.style.width = `${this.geometry.width}px`
    this.element.style.setProperty('--column', `${this.geometry.columnWidth}px`)
    for (const [event, row] of this.rowElements) this.positionLabel(event, row)
    this.draw()
  }

  private draw(): void {
    const { rows, trace, geometry, chosen, list } = this
    // The viewport is read before the DOM is changed, because a later read would force a reflow.
    this.viewport = { top: list.scrollTop, left: list.scrollLeft, height: list.clientHeight }
    const { top, left, height } = this.viewport
    const first = Math.max(0, Math.floor(top / ROW_HEIGHT) - OVERSCAN_ROWS)
    const last = Math.min(rows.count, Math.ceil((top + height) / ROW_HEIGHT) + OVERSCAN_ROWS)
    const visibleEvents = new Set<number>()
    for (let row = first; row < last; row++) visibleEvents.add(rows.event(row))
    for (const [event, row] of this.rowElements)
      if (!visibleEvents.has(event)) {
        row.remove()
        this.rowElements.delete(event)
      }
    // Bottom up, so that each new row can be inserted before the next one: screen readers follow the order in the page.
    let below: HTMLElement | null = null
    for (let row = last - 1; row >= first; row--) {
      const event = rows.event(row)
      const element = this.rowElements.get(event) ?? this.createRow(event, row)
      if (element.parentElement === null) this.content.insertBefore(element, below)
      below = element
    }
    this.rowElements.get(chosen)?.setAttribute('aria-selected', 'true')
    if (this.rowElements.has(chosen)) list.setAttribute('aria-activedescendant', `event-${chosen}`)
    else list.removeAttribute('aria-activedescendant')
    this.showModes()
    this.svg.style.top = `${first * ROW_HEIGHT}px`
    this.svg.setAttribute('width', String(geometry.width))
    this.svg.setAttribute('height', String(Math.max(0, last - first) * ROW_HEIGHT))
    this.svg.innerHTML = last > first ? drawScene({ trace, rows, geometry, first, last, chosen }) : ''
    this.heads.style.transform = `translateX(${-left}px)`
    this.element.dispatchEvent(new Event('drawn'))
  }

  /** Shows the monitors' modes at the selected event or, if it is out of view, at the first visible event. */
  private showModes(): void {
    const { rows, trace, chosen, viewport } = this
    const [first, last] = [
      Math.ceil(viewport.top / ROW_HEIGHT),
      Math.floor((viewport.top + viewport.height) / ROW_HEIGHT),
    ]
    const row = rows.nearest(chosen)
    const event = chosen >= 0 && row >= first && row < last ? chosen : rows.event(first)
    for (const [monitor, pill] of this.pills.entries()) {
      const mode = trace.modeAt(monitor, event)
      if (pill.textContent === mode) continue
      pill.textContent = mode
      pill.className = `pill ${styleOfMode(mode).name}`
    }
  }

  private createRow(event: number, row: number): HTMLElement {
    const { trace, rows } = this
    const { name, machine } = trace.actionOf(event)
    const note = trace.noteOf(event)
    const sender = trace.senderOf(event)
    const isRejected = trace.rejected.includes(event)
    // The label starts with the visible text, so that users of voice control can say it.
    const label = [
      note === '' ? name : `${name} ${note}`,
      trace.nameOf(trace.monitorOf(event)),
      ...(sender === undefined ? [] : [`from ${trace.nameOf(sender.monitor)}`]),
      ...(isRejected ? ['where the check ended'] : []),
    ].join(', ')
    const element = el(
      'div',
      {
        id: `event-${event}`,
        class: `row ${machine}${isRejected ? ' rejected' : ''}`,
        role: 'option',
        'data-number': formatCount(trace.numberOf(event)),
        'aria-selected': 'false',
        'aria-posinset': String(row + 1),
        'aria-setsize': String(rows.count),
        'aria-label': label,
      },
      labelView(name, note),
    )
    element.style.top = `${row * ROW_HEIGHT}px`
    element.addEventListener('click', () => this.choose(event))
    this.positionLabel(event, element)
    this.rowElements.set(event, element)
    return element
  }

  private positionLabel(event: number, row: HTMLElement): void {
    const { isTurned, from } = this.geometry.label(this.trace.monitorOf(event))
    row.style.padding = isTurned ? `0 ${from}px 0 ${GUTTER_WIDTH}px` : `0 0 0 ${from}px`
    row.classList.toggle('turned', isTurned)
  }
}
