/** Positions in the chart. Units: pixels. */

export const ROW_HEIGHT = 26
/** Width of the margin left of the first monitor, which shows the events' numbers. */
export const GUTTER_WIDTH = 58
/** The distance from the left edge of a monitor's column to its line. */
const LINE_OFFSET = 14
const COLUMN_MIN = 100
/** Below this column width, labels may overflow their column, so labels in the chart's right half are drawn left of their line. */
const COLUMN_WIDE = 200
/** The distance from a monitor's line to a label. */
const LABEL_OFFSET = 14

export interface Geometry {
  readonly columnWidth: number
  readonly width: number
  /** The x coordinate of a monitor's line. */
  readonly line: (monitor: number) => number
  /** Where a monitor's labels begin: from the left edge, or from the right edge when `isTurned`. */
  readonly label: (monitor: number) => { readonly isTurned: boolean; readonly from: number }
}

/** Only the monitors in `shown` have columns. */
export const computeGeometry = (shown: ReadonlySet<number>, availableWidth: number): Geometry => {
  const columnWidth = Math.max(
    COLUMN_MIN,
    Math.floor((availableWidth - GUTTER_WIDTH) / Math.max(1, shown.size)),
  )
  const column = (monitor: number): number =>
    GUTTER_WIDTH + [...shown].filter((other) => other < monitor).length * columnWidth
  const line = (monitor: number): number => column(monitor) + LINE_OFFSET
  const width = column(Infinity)
  return {
    columnWidth,
    width,
    line,
    label: (monitor) => {
      const isTurned = columnWidth < COLUMN_WIDE && line(monitor) > width / 2
      return { isTurned, from: (isTurned ? width - line(monitor) : line(monitor)) + LABEL_OFFSET }
    },
  }
}
