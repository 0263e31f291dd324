/** Which cluster of `monclave run` a subcommand acts on. */
import { type Command, Option } from 'commander'
import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { printable } from '#base/text.ts'
import { DEFAULT_DIRECTORY } from '#toolkit/client/ceph-command.ts'
import { isLaunched } from '#toolkit/launch/control/launcher-socket.ts'
import type { ClusterFiles } from '#toolkit/launch/local-cluster.ts'

export const directoryOption = (): Option =>
  new Option(
    '-d, --dir <directory>',
    `directory of the cluster (default: that of CEPH_CONF, or ${DEFAULT_DIRECTORY})`,
  )

/** The cluster of `directoryOf`. Ends the program unless a launcher runs it there. */
export const runningClusterOf = async (command: Command): Promise<ClusterFiles> => {
  const directory = directoryOf(command)
  return (await isLaunched(directory))
    ? { directory, conf: join(directory, 'ceph.conf') }
    : command.error(printable(`no cluster of monclave run is running in ${directory}`))
}

/**
 * The absolute path of the directory: that of `--dir`, or that of CEPH_CONF, which the command of `monclave run -- COMMAND` has. Ends the
 * program if CEPH_CONF names a cluster of another kind, unless the subcommand only continues a `monclave run`, which ignores the variable.
 */
export const directoryOf = (command: Command, { followsRun = false } = {}): string => {
  const { dir } = command.opts<{ dir?: string }>()
  const conf = process.env['CEPH_CONF'] ?? ''
  if (dir === '') return command.error('error: --dir is empty; for the current directory, give .')
  if (dir !== undefined) return resolve(dir)
  if (conf !== '' && existsSync(join(dirname(conf), 'monmap'))) return resolve(dirname(conf))
  return conf === '' || followsRun
    ? resolve(DEFAULT_DIRECTORY)
    : command.error(
        printable(
          `CEPH_CONF is ${conf}, which is no cluster of monclave run; name one with --dir, or use monclave ceph`,
        ),
      )
}
