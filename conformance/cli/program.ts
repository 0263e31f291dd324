/** The whole `monclave` program: the commands of src/toolkit/cli, and those that check logs and traces against the specification. */
import { type Command, InvalidArgumentError } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { monclave, writeError, write } from '#toolkit/cli/program.ts'
import type { CheckOptions } from './check-logs.ts'
import { CLOCK_ERROR_MS, EXIT } from './check-result.ts'
import type { TraceOptions } from './check-traces.ts'

const parseTime = (text: string): number => {
  const ms = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : NaN
  if (Number.isNaN(ms)) throw new InvalidArgumentError('Use a time such as 2030-01-31T12:00Z.')
  return ms
}

const parseMs = (text: string): number => {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Use a whole number of milliseconds.')
  return Number(text)
}

/** Returns the exit code of a check. If the check could not run, prints the error message. */
const exitCodeOf = (result: E.Either<string, number>): number => {
  if (E.isRight(result)) return result.right
  writeError(result.left)
  return EXIT.notChecked
}

/** The headings of `monclave --help`, with their commands. */
const GROUPS = {
  'A cluster on this machine:': 'run status top wait env reset reset-s3 stop fetch',
  'Its faults:': 'kill start pause resume slow full wait-clean simulate',
  'Any cluster:': 'ceph daemon whatif new store vault recover restore',
  'Traces, logs and recordings:': 'report check-traces check-logs replay',
}

const groupCommands = (program: Command): void => {
  const groups = Object.entries(GROUPS).flatMap(([heading, names]) =>
    names.split(' ').map((name) => [name, heading] as const),
  )
  const commands = groups.map(([name, heading]) =>
    expectDefined(
      program.commands.find((one) => one.name() === name),
      `the command ${name}`,
    ).helpGroup(heading),
  )
  // Commander lists commands in the order of this array, which it declares as read-only.
  ;(program.commands as Command[]).sort((a, b) => commands.indexOf(a) - commands.indexOf(b))
  program.helpCommand(true).configureHelp({ subcommandTerm: (command) => command.name() })
}

/** Builds the program. Each command passes its exit code to `finish`. */
export const buildFullProgram = (finish: (code: number) => void): Command => {
  const program = monclave(finish)
  program
    .command('check-logs')
    .summary('check the elections and Paxos in logs of Ceph’s own monitors against the specification')
    .description(
      'check the elections and Paxos in logs of Ceph’s own monitors against the specification\n\n' +
        'The monitors must log with debug_mon = 10, debug_paxos = 10, debug_ms = 1.\n' +
        'Exit code: 0 if the logs conform, 1 if they do not, 2 if they or a part of them cannot be checked.',
    )
    .argument('<log...>', 'the files of all monitors, also rotated ones and .gz, or their directory')
    .option('--since <time>', 'skip earlier lines; a time as in the logs')
    .option('--until <time>', 'skip later lines')
    .action(async (logs: readonly string[], options: CheckOptions) => {
      // Loaded only here: other commands do not need the checker.
      const { checkLogs } = await import('./check-logs.ts')
      finish(exitCodeOf(await checkLogs(logs, options, write)))
    })
  program
    .command('check-traces')
    .summary('check the traces of Monclave’s monitors against the specification')
    .description(
      'check the traces of Monclave’s monitors against the specification\n\n' +
        'The model checker TLC needs Java 25 or newer, and is downloaded unless TLA2TOOLS_JAR names it.\n' +
        'Exit code: 0 if the traces conform, 1 if they do not, 2 if they or a part of them cannot be checked.',
    )
    .argument('<directory>', 'contains the files of all monitors')
    .option(
      '--since <time>',
      'skip the files that end before this time, such as 2030-01-31T12:00Z',
      parseTime,
    )
    .option(
      '--clock-error <ms>',
      'how far each clock may be off, beyond what the messages show',
      parseMs,
      CLOCK_ERROR_MS,
    )
    .option(
      '-o, --out <file>',
      'write a page with the trace and the verdict; by default only after a violation, to a temporary file',
    )
    .option('--no-tlc', 'only replay the steps through the handlers of this build; needs no Java')
    .action(async (directory: string, options: TraceOptions) => {
      const { checkTraces } = await import('./check-traces.ts')
      finish(exitCodeOf(await checkTraces(directory, write, options)))
    })
  groupCommands(program)
  return program
}
