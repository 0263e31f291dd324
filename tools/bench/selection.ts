/** Checks the options that select the parts of a benchmark, so that a mistyped one does not pass for a finished measurement. */

const EXIT_USAGE = 2

/** A message if `pattern`, the value of `--rows`, is no regular expression or matches none of `titles`. */
export const rowsProblem = (pattern: string, titles: readonly string[]): string | undefined => {
  try {
    const expression = new RegExp(pattern)
    return titles.some((title) => expression.test(title))
      ? undefined
      : [`--rows '${pattern}' matches none of these rows:`, ...new Set(titles)].join('\n  ')
  } catch (error) {
    return `--rows: ${String(error)}`
  }
}

/** A message if `value`, that of `--only`, is none of `choices`. */
export const onlyProblem = (value: string | undefined, choices: readonly string[]): string | undefined =>
  value === undefined || choices.includes(value)
    ? undefined
    : `--only takes one of ${choices.join(', ')}, not '${value}'`

export const countProblem = (name: string, value: string): string | undefined =>
  /^[1-9]\d*$/.test(value) ? undefined : `--${name} must be a positive integer, not '${value}'`

/** Ends the program with the first of the problems, if there is one. */
export const exitOnProblem = (...problems: readonly (string | undefined)[]): void => {
  const problem = problems.find((text) => text !== undefined)
  if (problem === undefined) return
  process.stderr.write(`${problem}\n`)
  process.exit(EXIT_USAGE)
}
