/** `monclave recover`: lets the surviving monitors form a quorum when the majority is lost. */
import { Command } from 'commander'
import { finishCommand } from '../errors.ts'
import { withCommonFlags } from '../flags.ts'
import type { RecoverOptions } from './recover.ts'

/** Builds the command, which passes its exit code to `finish`, and its messages to `say` and `sayError`. */
export const recoverCommand = (
  finish: (code: number) => void,
  say: (text: string) => void,
  sayError: (text: string) => void,
): Command =>
  withCommonFlags(
    new Command('recover')
      .description('let a stopped monitor continue without the others, when the majority is permanently lost')
      .requiredOption('-i, --id <name>', 'the monitor that is left, such as c')
      .option('--lost <name...>', 'monitors that do not respond, and that will never run again', []),
  ).action(async (request: RecoverOptions) => {
    // The implementation is imported lazily, because no other command needs it.
    const { recover } = await import('./recover.ts')
    await finishCommand(recover(request, say), finish, say, sayError)
  })
