/** What `monclave ceph` prints, and its exit code. */

export interface CommandOutput {
  /** 0, or an errno. */
  readonly code: number
  /** The bytes of the reply. */
  readonly out: Buffer
  readonly err: string
}

export const errorOutput = (err: string, code = 1): CommandOutput => ({ code, out: Buffer.alloc(0), err })
