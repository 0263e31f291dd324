/** `monclave recover`: from a monitor that is left to a quorum, when the majority is lost. */
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import type { RecoverOrder } from './recover.ts'

/** The command; it gives its exit code to `finish`, and its messages to `say` and `sayError`. */
export const recoverCommand = (
  finish: (code: number) => void,
  say: (text: string) => void,
  sayError: (text: string) => void,
): Command =>
  new Command('recover')
    .description('let a stopped monitor go on without the others, when the majority is lost for good')
    .requiredOption('-i, --id <name>', 'the monitor that is left, such as c')
    .option('--lost <name...>', 'monitors whose machines do not answer, and that will never run again', [])
    .option('--accept-loss', 'go on although the others may have had newer data', false)
    .option('-c, --conf <file>', 'the configuration (default: as ceph-mon)')
    .option('--cluster <name>', 'the name of the cluster')
    .option('--yes', 'do it; without this option, only say what would be done', false)
    .action(async (order: RecoverOrder) => {
      // Loaded only here: no other command needs it.
      const { recover } = await import('./recover.ts')
      const done = await recover(order, say)
      if (E.isLeft(done)) sayError(done.left)
      else say(done.right)
      finish(E.isLeft(done) ? 1 : 0)
    })
