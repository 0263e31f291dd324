/** Changes a run as a bug would. */
import type { Entry } from '../entry.ts'
import type { Run } from './tlc-check.ts'

type Entries = readonly Entry[]

/** Applies `change` to the entries of one monitor. */
export const withChangedLines = (run: Run, name: string, change: (lines: Entries) => Entries): Run =>
  new Map(run).set(name, change(run.get(name) ?? []))

/** Removes the fsyncs between the last line for which `follows` holds and the last write of `key` before it. */
export const withoutSyncBefore =
  (follows: (line: Entry) => boolean, key = 'pendingPn') =>
  (lines: Entries): Entries => {
    const end = lines.findLastIndex(follows)
    const start = lines.findLastIndex((line, at) => at < end && 'numbers' in line && key in line.numbers)
    return lines.filter(({ action }, at) => action !== 'Sync' || at < start || at > end)
  }

export const isAccept = (line: Entry): boolean => 'op' in line && line['op'] === 'ACCEPT'
