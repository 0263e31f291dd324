/** `monclave restore`: creates a working monitor from a backup when all monitors are lost. */
import { Command } from 'commander'
import { finishCommand } from '../errors.ts'
import { withCommonFlags } from '../flags.ts'
import type { RestoreOptions } from './restore.ts'

/** Builds the command, which passes its exit code to `finish`, and its messages to `say` and `sayError`. */
export const restoreCommand = (
  finish: (code: number) => void,
  say: (text: string) => void,
  sayError: (text: string) => void,
): Command =>
  withCommonFlags(
    new Command('restore')
      .description('create a monitor’s data directory from a backup, when all monitors are lost')
      .argument('[backup]', 'a backup, a directory with backups, or a vault (default: mon_backup_path)')
      .requiredOption('-i, --id <name>', 'the monitor, such as a')
      .option(
        '--public-addr <address>',
        'the address of the monitor, if it is new or has moved since the backup',
      )
      .option('--key <file>', 'the private key of the vault')
      .option('--timeline <number>', 'the timeline of the vault (default: the newest)'),
  ).action(async (backup: string | undefined, request: RestoreOptions) => {
    // The implementation is imported lazily, because no other command needs it.
    const { restore } = await import('./restore.ts')
    await finishCommand(restore(backup, request, say), finish, say, sayError)
  })
