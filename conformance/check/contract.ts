/** A check of `make check`, and its result. */

export interface CheckResult {
  /** The number of distinct states that were explored. */
  readonly states?: number
  /** A short text for the result table. */
  readonly summary: string
  /** Why the check has failed, with the counterexample if there is one. */
  readonly failure?: string
}

export interface Check {
  /** The heading in the table. */
  readonly group: string
  readonly title: string
  /** A shell command that runs only this check, or that fixes the problem which the check reports. */
  readonly command?: string
  /** A test under test/java/conformance/graph/ makes the same comparison, so `make ci` leaves this one out. */
  readonly isAlsoTest?: true
  /** Runs the check. Errors: rejects when the check cannot run, which counts as a failure. */
  readonly run: () => Promise<CheckResult>
}

export interface Row extends CheckResult, Omit<Check, 'run'> {
  readonly seconds: number
}
