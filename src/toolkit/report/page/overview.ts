/** A minimap of the whole trace: a narrow strip that shows each monitor's modes, the chart's viewport and the rejected event. */
import { el } from './dom.ts'
import { styleOfMode } from './mode-style.ts'
import { box, Paths } from './paths.ts'
import type { Rows } from './rows.ts'
import type { Trace } from './trace.ts'

/** The vertical resolution of the strip: the number of mode samples per monitor. */
const SAMPLE_COUNT = 500

export class Overview {
  readonly element: HTMLElement
  private readonly bands = document.createElementNS('http://www.w3.org/2000/svg', 'svg')
  private readonly frame = el('div')
  /** The container of the viewport indicator. It is as tall as the strip and is moved by a transform, which needs no repaint. */
  private readonly window = el('div', { class: 'window' }, this.frame)
  private readonly mark = el('div', { class: 'mark' })
  private readonly trace: Trace

  constructor(trace: Trace, scrollTo: (part: number) => void) {
    this.trace = trace
    this.bands.setAttribute('viewBox', `0 0 ${trace.eventsByMonitor.length} ${SAMPLE_COUNT}`)
    this.bands.setAttribute('preserveAspectRatio', 'none')
    // Hidden from screen readers: the chart beside it has the same content, and can be scrolled with the keyboard.
    this.element = el('div', { class: 'overview', 'aria-hidden': 'true' }, this.bands, this.window, this.mark)
    const follow = (event: PointerEvent): void => {
      if ((event.buttons & 1) === 0) return
      const { top, height } = this.element.getBoundingClientRect()
      scrollTo((event.clientY - top) / height)
    }
    this.element.addEventListener('pointerdown', (event) => {
      this.element.setPointerCapture(event.pointerId)
      follow(event)
    })
    this.element.addEventListener('pointermove', follow)
  }

  /** Redraws the strip; `marked` is the event to highlight, if any. */
  setRows(rows: Rows, marked: number | undefined): void {
    const paths = new Paths()
    for (let monitor = 0; monitor < this.trace.eventsByMonitor.length; monitor++) {
      let from = 0
      const styleNameAt = (step: number): string =>
        styleOfMode(
          this.trace.modeAt(monitor, rows.event(Math.floor(((step + 0.5) / SAMPLE_COUNT) * rows.count))),
        ).name
      let styleName = styleNameAt(0)
      for (let step = 1; step <= SAMPLE_COUNT; step++) {
        const next = step === SAMPLE_COUNT ? '' : styleNameAt(step)
        if (next === styleName) continue
        paths.add(`band ${styleName}`, box(monitor + 0.1, from, 0.8, step - from))
        from = step
        styleName = next
      }
    }
    this.bands.innerHTML = rows.count === 0 ? '' : paths.svg
    this.mark.hidden = marked === undefined
    if (marked !== undefined)
      this.mark.style.top = `${(100 * rows.nearest(marked)) / Math.max(1, rows.count)}%`
  }

  /** Shows which part of the rows is visible in the chart, from 0 to 1. */
  setWindow([from, to]: readonly [number, number]): void {
    this.window.style.transform = `translateY(${100 * from}%)`
    this.frame.style.height = `${100 * (to - from)}%`
  }
}
