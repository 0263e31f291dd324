/** A check of `make check`, and its result. */

export interface CheckResult {
  /** The number of distinct states that were explored. */
  readonly states?: number
  /** A short text for the result table. */
  readonly summary: string
  /** Why the check has failed, with the counterexample if there is one. */
  readonly failure?: string
}

export interface Group {
  /** Begins each progress line. */
  readonly label: string
  /** The heading in the table. */
  readonly heading: string
}

export interface Check {
  /** For `make check ONLY=NAME`. */
  readonly name: string
  readonly group: Group
  readonly title: string
  /** Runs the check. Errors: rejects when the check cannot run, which counts as a failure. */
  readonly run: () => Promise<CheckResult>
}

export interface Row extends CheckResult, Omit<Check, 'run'> {
  readonly seconds: number
}
