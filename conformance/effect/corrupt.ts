/** Changes the effects of a run as a bug would. */
import type { EffectLine, Effects } from './read.ts'

/** Applies `change` to the lines of one monitor. */
export const withChangedLines = (
  effects: Effects,
  name: string,
  change: (lines: readonly EffectLine[]) => readonly EffectLine[],
): Effects => new Map(effects).set(name, change(effects.get(name) ?? []))

/** Removes the last sync that directly precedes a line for which `follows` holds. */
export const withoutSyncBefore =
  (follows: (line: EffectLine) => boolean) =>
  (lines: readonly EffectLine[]): readonly EffectLine[] => {
    const at = lines.findLastIndex((line, index) => follows(line) && lines[index - 1]?.action === 'Sync')
    return lines.filter((_, index) => index !== at - 1)
  }

export const isAccept = (line: EffectLine): boolean => line['op'] === 'ACCEPT'
