/**
 * Finds and starts Ceph's binaries: those installed on this machine, or those in another root file system (`CEPH_ROOT`). The
 * latter run in a mount namespace with that root's /usr bind-mounted over the local /usr; all other directories stay the same.
 */
import { execFile, type ChildProcess } from 'node:child_process'
import { closeSync, existsSync, openSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { trySystemCall } from '../node/os/system-error.ts'
import { childEnvironment, startProcess } from './child-process.ts'
import type { ClusterFiles } from './local-cluster.ts'
import type { DaemonKind, LocalDaemon } from './local-daemons.ts'

export interface CephPrograms {
  /** The root file system that contains the binaries; undefined for the locally installed ones. */
  readonly root: string | undefined
  /** Ceph's version, such as `16.2.15`. */
  readonly release: string
}

// A script that runs a command with the other root's /usr. The mount is visible only to the new process and disappears when that process
// exits.
const WITH_OTHER_USR = 'mount --bind "$0/usr" /usr && exec "$@"'

/** Checks that the programs for the daemons of `kinds` can be run. Errors: a message that says what is missing and how to get it. */
export const findPrograms = async (
  root: string | undefined,
  kinds: readonly DaemonKind[],
  withGateway = false,
): Promise<E.Either<string, CephPrograms>> => {
  const requiredPrograms = [...kinds.map((kind) => `ceph-${kind}`), ...(withGateway ? ['radosgw'] : [])]
  const versionOutputs = await Promise.all(
    requiredPrograms.map((program) => runForOutput(commandInRoot(root, [program, '--version']))),
  )
  const missingPrograms = requiredPrograms.filter((_, i) => E.isLeft(versionOutputs[i] ?? E.left('')))
  if (missingPrograms.length === 0) {
    const [first = E.right('')] = versionOutputs
    const version = E.isRight(first) ? /version (\S+)/.exec(first.right)?.[1] : undefined
    return E.right({ root, release: version ?? 'of an unknown release' })
  }
  if (root === undefined)
    return E.left(`${listWithVerb(missingPrograms)} not installed: ${installHint(missingPrograms)}`)
  const [firstError] = versionOutputs.filter(E.isLeft)
  return E.left(`${listWithVerb(missingPrograms)} not usable from ${root}: ${firstError?.left ?? ''}`)
}

/** Whether `program` exists in a directory on the PATH. */
export const isInstalled = (program: string): boolean =>
  (process.env['PATH'] ?? '').split(delimiter).some((directory) => existsSync(join(directory, program)))

const listWithVerb = (programs: readonly string[]): string =>
  `${programs.join(', ')} ${programs.length === 1 ? 'is' : 'are'}`

const installHint = (programs: readonly string[]): string => {
  if (existsSync('/usr/bin/apt-get')) return `sudo apt-get install ${programs.join(' ')}`
  if (existsSync('/usr/bin/dnf'))
    return `sudo dnf install ${programs.join(' ').replace('radosgw', 'ceph-radosgw')}`
  return 'https://docs.ceph.com/en/latest/install/'
}

const commandInRoot = (root: string | undefined, command: readonly string[]): readonly string[] =>
  root === undefined ? command : ['unshare', '--mount', 'sh', '-c', WITH_OTHER_USR, root, ...command]

const runForOutput = ([program = '', ...args]: readonly string[]): Promise<E.Either<string, string>> =>
  new Promise((resolve) => {
    execFile(program, args, { env: childEnvironment() }, (error, stdout, stderr) => {
      resolve(error === null ? E.right(stdout) : E.left(stderr.trim() || error.message))
    })
  })

/** Starts a daemon's program with `options`. Its output is appended to the daemon's log. */
export const startDaemon = (
  programs: CephPrograms,
  cluster: ClusterFiles,
  { kind, id, keyring, log }: LocalDaemon,
  options: readonly string[],
): ChildProcess => {
  // Disable --err-to-stderr: stderr is redirected to the log, so errors would appear there twice.
  const commonArgs = ['-i', id, '-c', cluster.conf, '--keyring', keyring, '--err-to-stderr=false']
  return startProgram(programs, [`ceph-${kind}`, ...commonArgs, ...options], log, cluster.conf)
}

export const startProgram = (
  { root }: Pick<CephPrograms, 'root'>,
  commandLine: readonly string[],
  log: string,
  conf?: string,
): ChildProcess => {
  const fd = trySystemCall(() => openSync(log, 'a'))
  const command = commandInRoot(root, commandLine)
  // Run in /, because Debian's daemons look for their plugins under the relative path lib/….
  const child = startProcess(command, ['ignore', 'ignore', E.isRight(fd) ? fd.right : 'ignore'], '/', conf)
  if (E.isRight(fd)) closeSync(fd.right)
  return child
}
