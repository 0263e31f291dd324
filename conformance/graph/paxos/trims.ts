/**
 * Finds the values that trim versions, and which versions they trim. A trace identifies values but omits their content.
 * However, a leader's line shows which versions were deleted when it committed a value.
 */
import { version } from '#base/brand.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Trim } from './value.ts'

/** Maps the name of a trimming value in the trace to the versions that it trims. */
export type Trims = ReadonlyMap<string, Trim>

export const NO_TRIMS: Trims = new Map()

/** Whether the line changes the monitor's first committed version. The commit of the very first version is not a trim. */
export const isTrim = ({ before, after }: TraceLine): boolean =>
  before['firstCommitted'] !== '0' && before['firstCommitted'] !== after['firstCommitted']

/** Actions in which a leader commits its own value, or leaves the quorum during the commit. */
const COMMIT_ACTIONS: readonly string[] = ['CommitWritten', 'Restart', 'Shutdown']

const acceptedName = ({ before }: TraceLine): string | undefined => {
  const accepted = before['accepted']
  return typeof accepted === 'object' && accepted !== null && 'value' in accepted
    ? String(accepted.value)
    : undefined
}

/** The trims that the lines of all monitors show. */
export const trimsOf = (perNode: readonly (readonly TraceLine[])[]): Trims =>
  new Map(
    perNode.flat().flatMap((line) => {
      if (line.machine !== 'paxos' || !COMMIT_ACTIONS.includes(line.action) || !isTrim(line)) return []
      const name = acceptedName(line)
      const [firstCommitted, end] = [line.before, line.after].map((fields) =>
        version(BigInt(String(fields['firstCommitted']))),
      )
      return name === undefined || firstCommitted === undefined || end === undefined
        ? []
        : [[name, { firstCommitted, end }] as const]
    }),
  )
