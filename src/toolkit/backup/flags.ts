/** The flags that `restore` and `recover` share; see CommonOptions in preflight.ts. */
import type { Command } from 'commander'

export const withCommonFlags = (command: Command): Command =>
  command
    .option('--osd <directory...>', 'data directories of stopped OSDs, for their osdmaps')
    .option(
      '--ranks <fs=count...>',
      'how many active MDSs a file system had when the monitors were lost, if more than in the store',
    )
    .option('--accept-loss', 'continue although newer data may be lost', false)
    .option('-c, --conf <file>', 'the configuration (default: as ceph-mon)')
    .option('--cluster <name>', 'the name of the cluster')
    .option('--yes', 'apply the changes; without this option, only print the plan', false)
