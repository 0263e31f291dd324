/** A check of `make check`, and its result. */

export interface CheckResult {
  /** The distinct states that were explored. */
  readonly states?: number
  /** A few words for the table. */
  readonly summary: string
  /** Why the check has failed, with the counterexample if there is one. */
  readonly failure?: string
}

export interface Check {
  /** The heading in the table. */
  readonly group: string
  readonly title: string
  /** A command that repeats the check alone, or mends what it has found. */
  readonly command?: string
  /** Errors: rejects when the check cannot run, which counts as a failure. */
  readonly run: () => Promise<CheckResult>
}

export interface Row extends CheckResult, Omit<Check, 'run'> {
  readonly seconds: number
}
