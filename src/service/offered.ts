/** Which releases of Ceph have a command, or a parameter of one. */
import { RELEASE } from '../codec/type/release.ts'

/** An inclusive range of releases, as values of RELEASE; a missing bound means no limit. */
export interface Offered {
  readonly since?: number | undefined
  readonly until?: number | undefined
}

export const isOffered = ({ since = RELEASE.unknown, until = Infinity }: Offered, release: number): boolean =>
  since <= release && release <= until
