/** Which cluster of `monclave run` a subcommand acts on. */
import { type Command, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { printable } from '#base/text.ts'
import { DEFAULT_DIRECTORY } from '#toolkit/client/ceph-command.ts'
import {
  type Description,
  findLauncher,
  inodeOf,
  readinessProblem,
} from '#toolkit/launch/control/launcher-socket.ts'
import type { ServedCluster } from '#toolkit/launch/gateway/gateway-client.ts'

export const directoryOption = ({ isDestructive = false } = {}): Option =>
  new Option(
    '-d, --dir <directory>',
    `directory of the cluster (default: that of CEPH_CONF${isDestructive ? '' : `, or ${DEFAULT_DIRECTORY}`})`,
  )

export type LaunchedCluster = Description & ServedCluster

/** What the launcher has started in `directory`; undefined if none runs. Ends the program if that is unknown, or if its paths lead elsewhere. */
export const launchedIn = async (
  directory: string,
  command: Command,
): Promise<LaunchedCluster | undefined> => {
  const found = await findLauncher(directory)
  if (E.isLeft(found)) return command.error(printable(found.left))
  const launched = found.right
  if (launched === undefined) return undefined
  return inodeOf(launched.directory) === launched.inode
    ? { ...launched, conf: join(launched.directory, 'ceph.conf') }
    : command.error(
        printable(
          `the cluster in ${directory} was moved from ${launched.directory} while it runs; move it back, or stop it: monclave stop --dir ${shellQuote(directory)}`,
        ),
      )
}

/** The cluster of `directoryOf`. Ends the program unless a launcher runs it there. */
export const runningClusterOf = async (
  command: Command,
  { needsReady = false, isDestructive = false } = {},
): Promise<LaunchedCluster> => {
  const directory = await directoryOf(command, { isDestructive })
  const launched = await launchedIn(directory, command)
  if (launched === undefined)
    return command.error(printable(`no cluster of monclave run is running in ${directory}`))
  const problem = needsReady ? readinessProblem(launched) : undefined
  return problem === undefined ? launched : command.error(printable(problem))
}

/**
 * The absolute path of the directory: that of `--dir`, or that of CEPH_CONF, which the command of `monclave run -- COMMAND` has. Ends the
 * program if CEPH_CONF names a cluster of another kind, unless the subcommand only continues a `monclave run`, which ignores the variable.
 * A destructive subcommand has no default, because a test that has lost the variable would reach the kept cluster.
 */
export const directoryOf = async (
  command: Command,
  { followsRun = false, isDestructive = false } = {},
): Promise<string> => {
  const { dir } = command.opts<{ dir?: string }>()
  const conf = process.env['CEPH_CONF'] ?? ''
  if (dir === '') return command.error('error: --dir is empty; for the current directory, give .')
  if (dir !== undefined) return resolve(dir)
  if (conf === '' && isDestructive)
    return command.error(
      `error: ${command.name()} acts only on a cluster that is named; give --dir, or set CEPH_CONF`,
    )
  if (conf === '') return resolve(DEFAULT_DIRECTORY)
  const directory = resolve(dirname(conf))
  if (existsSync(join(directory, 'monmap'))) return directory
  // A directory that cannot be read, or is gone, may still be that of a running cluster.
  if (!existsSync(conf) && E.isLeft(await findLauncher(directory))) return directory
  return followsRun
    ? resolve(DEFAULT_DIRECTORY)
    : command.error(
        printable(
          `CEPH_CONF is ${conf}, which is no cluster of monclave run; name one with --dir, or use monclave ceph`,
        ),
      )
}
