/**
 * The lines of the chart as SVG: a band of modes for each monitor, a dot for each event, an arrow for each message.
 *
 * The SVG markup contains only numbers and the class names below, nothing from a trace.
 */
import { IN_TRANSIT, NO_TRACE } from '../page-data.ts'
import { ROW_HEIGHT, type Geometry } from './geometry.ts'
import { styleOfMode } from './mode-style.ts'
import { box, Paths } from './paths.ts'
import type { Rows } from './rows.ts'
import type { Trace } from './trace.ts'

interface Scene {
  readonly trace: Trace
  readonly rows: Rows
  readonly geometry: Geometry
  /** The range of rows to draw: `first` is inclusive, `last` exclusive. */
  readonly first: number
  readonly last: number
  readonly chosen: number
}

/** Distance between an arrow's end and the line: the width of a band, and some space. */
const GAP = 8
/** Length of an arrow whose other end is not shown. */
const STUB_LENGTH = 26
/** How far an arrow sags for each monitor that it passes. */
const SAG = 9
/** Length of an arrow's head, and half its width. */
const [HEAD_LENGTH, HEAD_HALF_WIDTH] = [8, 3.5]

const rowCentreOf = (scene: Scene, row: number): number => (row - scene.first + 0.5) * ROW_HEIGHT

const drawBands = (scene: Scene): string => {
  const { trace, rows, geometry, first, last } = scene
  const paths = new Paths()
  for (const monitor of rows.monitors) {
    const x = geometry.line(monitor)
    let from = first
    let style = styleOfMode(trace.modeAt(monitor, rows.event(first)))
    for (let row = first + 1; row <= last; row++) {
      const next = row === last ? undefined : styleOfMode(trace.modeAt(monitor, rows.event(row)))
      if (next === style) continue
      const { name, width } = style
      paths.add(
        `band ${name}`,
        box(x - width / 2, rowCentreOf(scene, from), width, (row - from) * ROW_HEIGHT),
      )
      from = row
      style = next ?? style
    }
  }
  return paths.svg
}

/** Adds an arrow from one point to another. Its middle sags by `sag`. */
const addArrow = (
  paths: Paths,
  kind: string,
  x1: number,
  y1: number,
  x2: number,
  y2: number,
  sag = 0,
): void => {
  const [controlX, controlY] = [(x1 + x2) / 2, (y1 + y2) / 2 + 2 * sag]
  const length = Math.hypot(x2 - controlX, y2 - controlY)
  const [alongX, alongY] = [(x2 - controlX) / length, (y2 - controlY) / length]
  const corner = (side: number): string =>
    `${(x2 - HEAD_LENGTH * alongX - side * alongY).toFixed(1)} ${(y2 - HEAD_LENGTH * alongY + side * alongX).toFixed(1)}`
  paths.add(`message${kind}`, `M${x1} ${y1}Q${controlX} ${controlY} ${x2} ${y2}`)
  paths.add(`head${kind}`, `M${x2} ${y2}L${corner(HEAD_HALF_WIDTH)}L${corner(-HEAD_HALF_WIDTH)}z`)
}

/** Adds a line below the label of its row, which ends in a cross before the receiver. */
const addLoss = (paths: Paths, kind: string, start: number, y: number, end: number): void => {
  const side = Math.sign(end - start)
  const [x, below] = [end - side * STUB_LENGTH, y + ROW_HEIGHT / 2]
  const size = 2 * HEAD_HALF_WIDTH
  paths.add(`message lost${kind}`, `M${start} ${y}L${start + side * size} ${below}H${x}`)
  paths.add(
    `message${kind}`,
    `M${x - size / 2} ${below - size / 2}l${size} ${size}m0 ${-size}l${-size} ${size}`,
  )
}

/** Adds the arrow of a message, or its visible part. */
const addMessage = (
  paths: Paths,
  scene: Scene,
  [from, sent]: readonly [number, number],
  [to, received]: readonly [number, number],
): void => {
  const { trace, geometry, rows, chosen } = scene
  const [sentRow, receivedRow] = [rows.rowOf(sent), rows.rowOf(received)]
  const side = to > from ? 1 : -1
  const [start, end] = [geometry.line(from) + side * GAP, geometry.line(to) - side * GAP]
  const kind = chosen >= 0 && (sent === chosen || received === chosen) ? ' chosen' : ''
  if (receivedRow !== undefined) {
    const y = rowCentreOf(scene, receivedRow)
    if (sentRow === undefined) addArrow(paths, kind, end - side * STUB_LENGTH, y, end, y)
    else {
      // Otherwise the arrows of one message to two monitors could lie on one line.
      const passedCount = [...rows.monitors].filter((other) => (other - from) * (to - other) > 0).length
      addArrow(paths, kind, start, rowCentreOf(scene, sentRow), end, y, passedCount * SAG)
    }
  } else if (sentRow !== undefined) {
    const y = rowCentreOf(scene, sentRow)
    const isLost = received < 0 && received !== IN_TRANSIT && trace.modeAt(to, sent) !== NO_TRACE
    if (isLost) addLoss(paths, kind, start, y, end)
    else addArrow(paths, kind, start, y, start + side * STUB_LENGTH, y)
  }
}

const drawMessages = (scene: Scene): string => {
  const { trace, rows, first, last } = scene
  const paths = new Paths()
  const isDrawn = (event: number): boolean => {
    const row = rows.rowOf(event)
    return row !== undefined && row >= first && row < last
  }
  for (let row = first; row < last; row++) {
    const event = rows.event(row)
    const monitor = trace.monitorOf(event)
    const sender = trace.senderOf(event)
    if (sender !== undefined && sender.monitor >= 0)
      addMessage(paths, scene, [sender.monitor, sender.event], [monitor, event])
    // When both ends of a message are drawn, its receiver draws the arrow.
    for (const peer of trace.receiversOf(event))
      if (peer.monitor >= 0 && !isDrawn(peer.event))
        addMessage(paths, scene, [monitor, event], [peer.monitor, peer.event])
  }
  return paths.svg
}

/** Draws a dot for each event, as a zero-length line with round caps: solid for the election, a ring for Paxos. */
const drawDots = (scene: Scene): string => {
  const { trace, rows, geometry, first, last, chosen } = scene
  const paths = new Paths()
  for (let row = first; row < last; row++) {
    const event = rows.event(row)
    const kind = event === chosen ? ' chosen' : ''
    const dot = `M${geometry.line(trace.monitorOf(event))} ${rowCentreOf(scene, row)}h0`
    paths.add(`dot${kind}`, dot)
    if (trace.actionOf(event).machine === 'paxos') paths.add(`hole${kind}`, dot)
  }
  return paths.svg
}

/** Returns the content of the SVG element, whose origin is the top of the first row. */
export const drawScene = (scene: Scene): string => drawBands(scene) + drawMessages(scene) + drawDots(scene)
