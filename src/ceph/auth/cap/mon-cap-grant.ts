/** The parts of a monitor capability. Source: ceph src/mon/MonCap.h. */
import type { Constraints } from './cap-grammar.ts'

/** One grant. At most one of `service`, `profile` and `command` is set. */
export interface MonCapGrant {
  readonly service?: string
  readonly profile?: string
  readonly command?: string
  readonly constraints?: Constraints
  /**
   * For a command grant: the other arguments that are allowed, with their constraints; any further argument is refused. When
   * absent, all arguments without a constraint are allowed, as in grants that an operator writes.
   */
  readonly optionalArgs?: Constraints
  /** CAP_BITS, or CAP_ANY. */
  readonly allow: number
  /** The grant applies only to peers in this network. */
  readonly network?: string
  readonly fsName?: string
}

export interface MonCap {
  readonly text: string
  readonly grants: readonly MonCapGrant[]
}
