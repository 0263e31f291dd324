/** The flags that `restore`, `recover` and `rebuild` share; see CommonOptions in preflight.ts. */
import { type Command, Option } from 'commander'

export const OSD_FLAG = [
  '--osd <path...>',
  'data directories of stopped OSDs, or files of export-osds',
] as const
export const LOST_OSD_FLAG = [
  '--lost-osd <id...>',
  'OSDs that cannot be read, and will never start again',
] as const

export const withPlanFlags = (command: Command): Command =>
  command
    .option('-c, --conf <file>', 'the configuration (default: as ceph-mon)')
    .option('--cluster <name>', 'the name of the cluster')
    .option('--yes', 'apply the changes; without this option, only print the plan', false)

export const withCommonFlags = (command: Command): Command =>
  withPlanFlags(
    command
      .option(...OSD_FLAG)
      .option(
        '--ranks <fs=count...>',
        'how many active MDSs a file system had when the monitors were lost, if more than in the store',
      )
      .addOption(
        new Option(
          '--for <program>',
          'the monitor that will run (default: ceph-mon, if no Monclave has led this store)',
        ).choices(['ceph-mon', 'monclave']),
      )
      .option(LOST_OSD_FLAG[0], `for ceph-mon: ${LOST_OSD_FLAG[1]}`)
      .option('--accept-loss', 'continue although newer data may be lost', false),
  )
