/**
 * Ceph's own programs: those of this system, or those of another system whose files are in a directory (`CEPH_ROOT`). The
 * latter run with that system's /usr in place of this one's; all other directories stay the same.
 */
import { execFile, type ChildProcess } from 'node:child_process'
import { closeSync, existsSync, openSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { trySystemCall } from '../node/os/system-error.ts'
import { startProcess } from './child-process.ts'
import type { ClusterFiles } from './local-cluster.ts'
import type { DaemonKind, LocalDaemon } from './local-daemons.ts'

export interface CephPrograms {
  /** The directory of the other system; undefined for this one. */
  readonly root: string | undefined
  /** Ceph's version, such as `16.2.15`. */
  readonly release: string
}

// The mount is visible only to the new process and disappears when that process exits.
const WITH_OTHER_USR = 'mount --bind "$0/usr" /usr && exec "$@"'

/** Checks that the programs for the daemons of `kinds` can be run. Errors: a message that says what is missing and how to get it. */
export const findPrograms = async (
  root: string | undefined,
  kinds: readonly DaemonKind[],
  withGateway = false,
): Promise<E.Either<string, CephPrograms>> => {
  const required = [...kinds.map((kind) => `ceph-${kind}`), ...(withGateway ? ['radosgw'] : [])]
  const versionOutputs = await Promise.all(
    required.map((program) => output(commandFrom(root, [program, '--version']))),
  )
  const programs = required.filter((_, i) => E.isLeft(versionOutputs[i] ?? E.left('')))
  if (programs.length === 0) {
    const [first = E.right('')] = versionOutputs
    const version = E.isRight(first) ? /version (\S+)/.exec(first.right)?.[1] : undefined
    return E.right({ root, release: version ?? 'of an unknown release' })
  }
  if (root === undefined) return E.left(`${subjectOf(programs)} not installed: ${installHint(programs)}`)
  const [why] = versionOutputs.filter(E.isLeft)
  return E.left(`${subjectOf(programs)} not usable from ${root}: ${why?.left ?? ''}`)
}

/** Whether a shell would find `program`. */
export const isInstalled = (program: string): boolean =>
  (process.env['PATH'] ?? '').split(delimiter).some((directory) => existsSync(join(directory, program)))

const subjectOf = (programs: readonly string[]): string =>
  `${programs.join(', ')} ${programs.length === 1 ? 'is' : 'are'}`

const installHint = (programs: readonly string[]): string => {
  if (existsSync('/usr/bin/apt-get')) return `sudo apt-get install ${programs.join(' ')}`
  if (existsSync('/usr/bin/dnf'))
    return `sudo dnf install ${programs.join(' ').replace('radosgw', 'ceph-radosgw')}`
  return 'https://docs.ceph.com/en/latest/install/'
}

const commandFrom = (root: string | undefined, command: readonly string[]): readonly string[] =>
  root === undefined ? command : ['unshare', '--mount', 'sh', '-c', WITH_OTHER_USR, root, ...command]

const output = ([program = '', ...args]: readonly string[]): Promise<E.Either<string, string>> =>
  new Promise((resolve) => {
    execFile(program, args, (error, stdout, stderr) => {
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
  // Errors would otherwise appear twice in the log.
  const common = ['-i', id, '-c', cluster.conf, '--keyring', keyring, '--err-to-stderr=false']
  return startProgram(programs, [`ceph-${kind}`, ...common, ...options], log)
}

export const startProgram = (
  { root }: Pick<CephPrograms, 'root'>,
  words: readonly string[],
  log: string,
): ChildProcess => {
  const fd = trySystemCall(() => openSync(log, 'a'))
  const command = commandFrom(root, words)
  // Debian's daemons look for their plugins in lib/…, as seen from /.
  const child = startProcess(command, ['ignore', 'ignore', E.isRight(fd) ? fd.right : 'ignore'], '/')
  if (E.isRight(fd)) closeSync(fd.right)
  return child
}
