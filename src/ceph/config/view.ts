/** Read-only access to parsed option values, by Ceph option name, for code without I/O. An unknown name fails an assertion. */
export interface OptionsView {
  readonly int: (name: string) => number
  readonly float: (name: string) => number
  readonly bool: (name: string) => boolean
  readonly string: (name: string) => string
  /** Returns a duration option, which is configured in seconds, in milliseconds. */
  readonly ms: (name: string) => number
}
