/** `monclave rebuild` and `monclave export-osds`: create a monitor from the OSDs, when all monitors are lost and there is no backup. */
import { Command } from 'commander'
import { finishCommand } from '../errors.ts'
import { LOST_OSD_FLAG, OSD_FLAG, withPlanFlags } from '../flags.ts'
import type { RebuildOptions } from './rebuild.ts'

type Builder = (
  finish: (code: number) => void,
  say: (text: string) => void,
  sayError: (text: string) => void,
) => Command

export const rebuildCommand: Builder = (finish, say, sayError) =>
  withPlanFlags(
    new Command('rebuild')
      .description(
        'create a monitor’s data directory from stopped OSDs, when there is no monitor and no backup',
      )
      .requiredOption('-i, --id <name>', 'the monitor, such as a')
      .requiredOption(...OSD_FLAG)
      .option(...LOST_OSD_FLAG)
      .option('--keyring <file...>', 'keyrings of the administrator, of other clients, and of daemons')
      .option('--public-addr <address>', 'the address of the monitor (default: this machine’s in mon_host)')
      .option('--ranks <fs=count...>', 'how many active MDSs a file system had')
      .option('--fscid <fs=id...>', 'the id that a file system had, which Ceph CSI needs')
      .option(
        '--pools <fs=pools...>',
        'its metadata pool and first data pool, such as home=meta,data; or none',
      ),
  ).action(async (request: RebuildOptions) => {
    // The implementation is imported lazily, because no other command needs it.
    const { rebuild } = await import('./rebuild.ts')
    await finishCommand(rebuild(request, say), finish, say, sayError)
  })

export const exportOsdsCommand: Builder = (finish, say, sayError) =>
  new Command('export-osds')
    .description('write the maps and keys of stopped OSDs to one file, for --osd on another machine')
    .argument('<directory...>', 'the data directories of the OSDs')
    .requiredOption('-o, --out <file>', 'the new file')
    .action(async (directories: readonly string[], { out }: { readonly out: string }) => {
      const { exportOsds } = await import('../osd/read.ts')
      await finishCommand(exportOsds(directories, out, say), finish, say, sayError)
    })
