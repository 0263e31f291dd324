/** Combines several runs of a measurement into one result. On a busy machine, single times differ by a quarter. */
import { expectDefined } from '#base/assert.ts'
import { medianBy } from '../harness/median.ts'
import type { Outcome } from './endure.ts'
import type { Cell } from './report.ts'

const ordered = (cells: readonly Cell[]): readonly Cell[] => [...cells].sort((a, b) => a.figure - b.figure)
const at = (cells: readonly Cell[], index: number): Cell => expectDefined(ordered(cells).at(index), 'a run')

export const medianCell = (cells: readonly Cell[]): Cell => medianBy(cells, ({ figure }) => figure)

/** Of times. */
export const medianAndWorst = (cells: readonly Cell[]): Cell | undefined =>
  cells.length <= 1
    ? cells[0]
    : { ...medianCell(cells), text: `${medianCell(cells).text} (${at(cells, -1).text})` }

const withRange = (cells: readonly Cell[]): Cell => {
  const { text, figure } = medianCell(cells)
  const [least, most] = [0, -1].map((index) => at(cells, index).figure.toFixed(1))
  return { text: cells.length === 1 ? text : `${text} (${least} to ${most})`, figure }
}

/** Medians, but the worst of what has a limit. A run that has failed is shown instead of all. */
export const ofRuns = (runs: readonly Outcome[]): Outcome =>
  runs.find(({ isWhole, recovery }) => !isWhole || Number.isNaN(recovery.figure)) ?? {
    isWhole: true,
    recovery: withRange(runs.map(({ recovery }) => recovery)),
    step: at(
      runs.map(({ step }) => step),
      -1,
    ),
    delay: at(
      runs.map(({ delay }) => delay),
      -1,
    ),
    elections: at(
      runs.map(({ elections }) => elections),
      -1,
    ),
    memory: medianCell(runs.map(({ memory }) => memory)),
    processor: medianCell(runs.map(({ processor }) => processor)),
    daemons: medianCell(runs.map(({ daemons }) => daemons)),
    sent: medianCell(runs.map(({ sent }) => sent)),
  }
