/**
 * Recognizes corrupted copies that are still valid traces. The checker is right to accept them, and the summary gives the reason.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Corruption } from './corrupt.ts'

const jsonText = (value: unknown): string => JSON.stringify(value)

const isProcessBoundary = (line: TraceLine | undefined): boolean =>
  line === undefined || (line.machine === 'election' && line.action === 'Restart')

/** Whether the line leaves the monitor's state unchanged; it may still have sent a reply. */
const leavesStateUnchanged = (line: TraceLine | undefined): boolean =>
  line !== undefined && jsonText(line.before) === jsonText(line.after)

/**
 * Returns the reason why correct monitors could have written the corrupted trace; null when no reason is known.
 *
 * Pre: `lines` are the original lines of the monitor whose trace was corrupted.
 */
export const whyStillValid = ({ kind, at, what }: Corruption, lines: readonly TraceLine[]): string | null => {
  const [previous, line, next] = [lines[at - 1], lines[at], lines[at + 1]]
  if (line === undefined) return null
  const nextOfMachine = lines.slice(at + 1).find(({ machine }) => machine === line.machine)
  if (kind === 'drop' && (isProcessBoundary(next) || isProcessBoundary(nextOfMachine)))
    return 'it is the last line of its process, which may have died before'
  if (kind === 'drop' && line.action.endsWith('Timeout') && nextOfMachine?.action === 'Restart')
    return 'a monitor may leave its quorum without a timeout'
  if (kind === 'drop' && isProcessBoundary(line) && jsonText(previous?.after) === jsonText(line.after))
    return 'the process before it was in the state in which this one starts'
  if (
    kind === 'swap' &&
    isProcessBoundary(line) &&
    next !== undefined &&
    jsonText(next.before) === jsonText(next.after)
  )
    return 'the process before it ignores the message as well'
  if (kind === 'swap' && isProcessBoundary(next) && jsonText(line.before) === jsonText(line.after))
    return 'the process after it ignores the message as well'
  if (
    kind === 'swap' &&
    leavesStateUnchanged(line) &&
    leavesStateUnchanged(next) &&
    line.args['from'] !== next?.args['from']
  )
    return 'neither line changes the state, and they reply to different monitors'
  if (kind === 'alter' && what.includes('args.hasEverJoined') && line.after['mode'] === 'leader')
    return 'a candidate with a majority leads whether it has ever joined a quorum or not'
  return null
}
