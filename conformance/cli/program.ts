/** The whole `monclave` program: the commands of src/cli, and those that check logs and traces against the specification. */
import type { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { monclave, writeError, write } from '../../src/cli/monclave.ts'
import type { CheckOptions } from './check-logs.ts'
import { EXIT } from './check-result.ts'

/** Returns the exit code of a check. If the check could not run, prints the error message. */
const exitCodeOf = (result: E.Either<string, number>): number => {
  if (E.isRight(result)) return result.right
  writeError(result.left)
  return EXIT.notChecked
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
    .description('replay traces of any length through the handlers; same exit codes as for check-logs')
    .argument('<directory>', 'contains one trace per monitor, recorded since its first start')
    .action(async (directory: string) => {
      const { checkTraces } = await import('./check-traces.ts')
      finish(exitCodeOf(await checkTraces(directory, write)))
    })
  return program
}
