/**
 * The names of a vault's objects. The writer has no private key, so it cannot read existing objects, and all that it needs is encoded in
 * their names.
 *
 * Grammar: object   = chain "." six-digit number ".age"
 *          chain    = FSID [ "-t" timeline "-c" sequence "-v" Paxos version ] "-" time of the base
 *          timeline = FSID ".timeline-" number "-" id; an empty object, for each timeline after the first
 *
 * Chains written by older versions of Monclave lack the bracketed part. They count as the oldest chains, and are ordered by time.
 */
import { type Backup, backupName, backupsOf } from '#daemon/backup/keep.ts'
import { FIRST_TIMELINE } from '../timeline.ts'

const OBJECT_PATTERN = /^(([\da-f-]{36})(?:-t(\d+)-c(\d+)-v(\d+))?)-\d{4}-[\dT.-]{18}Z\.\d{6}\.age$/
const SUFFIX_LENGTH = '.000000.age'.length
const TIMELINE_PATTERN = /^[\da-f-]{36}\.timeline-(\d+)-([\da-f]+)$/

export interface Chain extends Backup {
  readonly fsid: string
  readonly timeline: number
  readonly sequence: number
  /** The Paxos version of the chain's base. */
  readonly version: bigint
  /** The names of the chain's objects, the base first. */
  readonly objects: readonly string[]
}

export const chainName = ({
  fsid,
  timeline,
  sequence,
  version,
  madeMs,
}: Omit<Chain, 'name' | 'objects'>): string =>
  backupName(`${fsid}-t${timeline}-c${sequence}-v${version}`, madeMs)

export const objectName = (chain: string, number: number): string =>
  `${chain}.${String(number).padStart(6, '0')}.age`

/** Groups the names of objects into chains, newest first. */
export const chainsOf = (names: readonly string[]): readonly Chain[] => {
  const chains = new Map<string, Chain & { readonly objects: string[] }>()
  for (const name of names.toSorted()) {
    const [, start = '', fsid, timeline = 1, sequence = 0, version = 0] = OBJECT_PATTERN.exec(name) ?? []
    const [base] = backupsOf(start, [name.slice(0, -SUFFIX_LENGTH)])
    if (fsid === undefined || base === undefined) continue
    const numbers = { timeline: Number(timeline), sequence: Number(sequence), version: BigInt(version) }
    if (!chains.has(base.name)) chains.set(base.name, { ...base, fsid, ...numbers, objects: [] })
    chains.get(base.name)?.objects.push(name)
  }
  return [...chains.values()].sort(
    (a, b) => b.timeline - a.timeline || b.sequence - a.sequence || b.madeMs - a.madeMs,
  )
}

interface Timeline {
  readonly number: number
  readonly id: string
}

export const timelineName = (fsid: string, { number, id }: Timeline): string =>
  `${fsid}.timeline-${number}-${id}`

/** Extracts the timelines from the object names of one cluster, oldest first. */
export const timelinesOf = (names: readonly string[]): readonly Timeline[] =>
  [
    { number: 1, id: FIRST_TIMELINE },
    ...names.flatMap((name) => {
      const [, number, id] = TIMELINE_PATTERN.exec(name) ?? []
      return id === undefined ? [] : [{ number: Number(number), id }]
    }),
  ].sort((a, b) => a.number - b.number)
