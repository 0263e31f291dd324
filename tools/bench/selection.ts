/** Reads the options that select a benchmark and its parts, and checks them, so that a mistyped one does not pass for a finished measurement. */

const EXIT_USAGE = 2

/** The benchmarks that are programs of their own, each in a file of its name. */
export const PROGRAMS: readonly string[] = ['costs', 'daily', 'disaster', 'fixture', 'soak', 'steps']

/** The file and the arguments for a command line of `make bench`, whose first `--rows` may be `NAME` or `NAME: ROWS`. */
export const chooseProgram = (given: readonly string[]): readonly [file: string, args: readonly string[]] => {
  const args = given.flatMap((arg) =>
    arg.startsWith('--rows=') ? ['--rows', arg.slice('--rows='.length)] : arg,
  )
  const at = args.indexOf('--rows')
  const [, name = '', rows] = /^(\w+)(?:: ?(.*))?$/.exec(at < 0 ? '' : (args[at + 1] ?? '')) ?? []
  if (!PROGRAMS.includes(name)) return ['quorum.ts', args]
  const selection = rows === undefined ? [] : ['--rows', rows]
  return [`${name}.ts`, args.toSpliced(at, 2, ...selection)]
}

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
