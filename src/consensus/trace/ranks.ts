/** Finds the monitors that the ranks in a trace line stand for. Ranks change with the monmap; a monitor's index among the traces does not. */
import type { TraceLine } from './line.ts'

/** The index of a monitor that has no trace. */
export const UNTRACED = -1

/**
 * For each rank of the line's monmap, the index of that monitor. Where a name is not known, ranks are taken to be in the order of the
 * traces: earlier versions record no monmap, and a first monmap that is made from `mon_host` has placeholders.
 */
export const indexesByRank = (
  { monmap }: TraceLine,
  indexOf: ReadonlyMap<string, number>,
): readonly number[] =>
  monmap?.ranks.map(
    (name, rank) =>
      indexOf.get(name) ?? (name.startsWith('noname-') && rank < indexOf.size ? rank : UNTRACED),
  ) ?? [...indexOf.values()]
