/** Describes which Ceph releases support a command or a command's parameter. */
import { RELEASE } from '#ceph/codec/type/release.ts'

/** An inclusive range of releases, as values of RELEASE; a missing bound means no limit. */
export interface ReleaseRange {
  readonly since?: number | undefined
  readonly until?: number | undefined
}

export const isInReleaseRange = (
  { since = RELEASE.unknown, until = Infinity }: ReleaseRange,
  release: number,
): boolean => since <= release && release <= until
