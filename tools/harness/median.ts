/** The item with the median value; of two middle items, the higher one. */
import { expectDefined } from '#base/assert.ts'

export const medianBy = <A>(items: readonly A[], figureOf: (item: A) => number): A =>
  expectDefined(items.toSorted((a, b) => figureOf(a) - figureOf(b))[items.length >> 1], 'a measurement')

export const median = (figures: readonly number[]): number => medianBy(figures, (figure) => figure)
