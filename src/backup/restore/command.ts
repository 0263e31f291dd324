/** `monclave restore`: from a backup to a monitor that serves, when all monitors are lost. */
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { resolve } from 'node:path'

interface Given {
  readonly id: string
  readonly conf?: string
  readonly cluster?: string
  readonly osd?: readonly string[]
  readonly key?: string
  readonly yes?: true
}

/** The command; it gives its exit code to `finish`, and its messages to `say` and `sayError`. */
export const restoreCommand = (
  finish: (code: number) => void,
  say: (text: string) => void,
  sayError: (text: string) => void,
): Command =>
  new Command('restore')
    .description('make a monitor’s data folder from a backup, when all monitors are lost')
    .argument('[backup]', 'a backup, a folder with backups, or a vault (default: mon_backup_path)')
    .requiredOption('-i, --id <name>', 'the monitor, such as a')
    .option('--key <file>', 'the private key of the vault')
    .option(
      '--osd <folder...>',
      'data folders of stopped OSDs, for the newest osdmap if no running OSD answers',
    )
    .option('-c, --conf <file>', 'the configuration (default: as ceph-mon)')
    .option('--cluster <name>', 'the name of the cluster')
    .option('--yes', 'do it; without this option, only say what would be done')
    .action(async (backup: string | undefined, { id, osd = [], yes, ...place }: Given) => {
      // Loaded only here: no other command needs it.
      const { restore } = await import('./restore.ts')
      const order = {
        from: backup === undefined || backup.includes('://') ? backup : resolve(backup),
        monitor: id,
        ...place,
        osds: osd.map((folder) => resolve(folder)),
        isAgreed: yes === true,
      }
      const done = await restore(order, say)()
      if (E.isLeft(done)) sayError(done.left)
      else say(done.right)
      finish(E.isLeft(done) ? 1 : 0)
    })
