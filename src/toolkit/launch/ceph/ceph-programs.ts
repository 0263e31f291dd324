/** Finds and starts Ceph's binaries: those installed on this machine, or those in another root file system. */
import type { ChildProcess } from 'node:child_process'
import { closeSync, existsSync, openSync } from 'node:fs'
import which from 'which'
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import type { DaemonKind, LocalDaemon } from '../daemon/local-daemons.ts'
import { withoutOverrides } from '../environment.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { runForOutput, startDetached, startProcess } from '../process/child-process.ts'
import { killOnExit } from '../process/watchdog.ts'
import { invocationOf } from './ceph-root.ts'

export interface CephPrograms {
  /** The root file system that contains the binaries; undefined for the locally installed ones. */
  readonly root: string | undefined
  /** Ceph's version, such as `16.2.15`. */
  readonly version: string
  /** One of RELEASE, or a newer one. */
  readonly release: number
}

/** Checks that the programs for the daemons of `kinds` can be run. Errors: a message that says what is missing and how to get it. */
export const findPrograms = async (
  root: string | undefined,
  kinds: readonly (DaemonKind | 'mon')[],
  withGateway = false,
): Promise<E.Either<string, CephPrograms>> => {
  const requiredPrograms = [...kinds.map((kind) => `ceph-${kind}`), ...(withGateway ? ['radosgw'] : [])]
  const versionOutputs = await Promise.all(
    requiredPrograms.map((program) => {
      const { command, variables } = invocationOf(root, [program, '--version'])
      return runForOutput(command, { variables })
    }),
  )
  const missingPrograms = requiredPrograms.filter((_, i) => E.isLeft(versionOutputs[i] ?? E.left('')))
  if (missingPrograms.length === 0) {
    const [first = E.right('')] = versionOutputs
    // A build from source may have a word instead of the version; a future release has an unknown name.
    const [, version = 'of an unknown release', name = ''] =
      /version (\S+)(?: \S+ (\w+))?/.exec(E.toUnion(first)) ?? []
    return E.right({ root, version, release: releaseOfName(name) ?? (parseInt(version) || RELEASE.pacific) })
  }
  if (root === undefined)
    return E.left(`${listWithVerb(missingPrograms)} not installed: ${installHint(missingPrograms)}`)
  const [firstError] = versionOutputs.filter(E.isLeft)
  return E.left(`${listWithVerb(missingPrograms)} not usable from ${root}: ${firstError?.left ?? ''}`)
}

/** Whether `program` exists in a directory on the PATH. */
export const isInstalled = (program: string): boolean => which.sync(program, { nothrow: true }) !== null

const listWithVerb = (programs: readonly string[]): string =>
  `${programs.join(', ')} ${programs.length === 1 ? 'is' : 'are'}`

const installHint = (programs: readonly string[]): string => {
  if (existsSync('/usr/bin/apt-get')) return `sudo apt-get install ${programs.join(' ')}`
  if (existsSync('/usr/bin/dnf'))
    return `sudo dnf install ${programs.join(' ').replace('radosgw', 'ceph-radosgw')}`
  return 'https://docs.ceph.com/en/latest/install/'
}

/** Starts a daemon's program with `options`. Its output is appended to the daemon's log. */
export const startDaemon = (
  programs: CephPrograms,
  cluster: ClusterFiles,
  { kind, id, keyring, log }: LocalDaemon,
  options: readonly string[],
  savesData = false,
): ChildProcess => {
  // Disable --err-to-stderr: stderr is redirected to the log, so errors would appear there twice.
  const commonArgs = ['-i', id, '-c', cluster.conf, '--keyring', keyring, '--default-err-to-stderr=false']
  const child = startProgram(programs, [`ceph-${kind}`, ...commonArgs, ...options], log, {
    conf: cluster.conf,
    savesData,
  })
  // These restart by an exec in a thread other than the first, which has no parent-death signal. Source: prctl(2) PR_SET_PDEATHSIG.
  if (kind === 'mds' || kind === 'mgr') killOnExit(child)
  return child
}

interface ProgramOptions {
  readonly conf?: string
  /** By default the root: Debian's daemons look for their plugins under the relative path lib/…. */
  readonly cwd?: string
  /** Configuration options without blanks, which are passed in the environment: every user of the machine can read arguments. */
  readonly secretOptions?: readonly string[]
  /** Whether stdin and stdout are pipes. */
  readonly hasPipes?: boolean
  /** Whether it is not killed when this process exits: ProcessGroup has it shut down instead. */
  readonly savesData?: boolean
}

export const startProgram = (
  { root }: Pick<CephPrograms, 'root'>,
  commandLine: readonly string[],
  log: string,
  { conf, cwd = '/', secretOptions = [], hasPipes = false, savesData = false }: ProgramOptions = {},
): ChildProcess => {
  const fd = trySystemCall(() => openSync(log, 'a'))
  const { command, variables } = invocationOf(root, commandLine)
  const stream = hasPipes ? 'pipe' : 'ignore'
  const options = [withoutOverrides(process.env).CEPH_ARGS ?? [], secretOptions].flat().join(' ')
  const child = (savesData ? startDetached : startProcess)(
    command,
    [stream, stream, E.isRight(fd) ? fd.right : 'ignore'],
    {
      cwd,
      // For the programs that a daemon starts, which would otherwise read /etc/ceph.
      variables: { ...variables, CEPH_CONF: conf, CEPH_ARGS: options || undefined },
    },
  )
  if (E.isRight(fd)) closeSync(fd.right)
  return child
}

/**
 * Whether a daemon has exited only because it has tried to restart itself, as a manager does when a module is enabled. It executes
 * /proc/self/exe for that, which in another root is the loader; the loader takes the daemon's first argument for a program, and fails.
 * Source: ceph src/mgr/MgrStandby.cc respawn, src/mds/MDSDaemon.cc respawn.
 */
export const hasTriedRespawn = (logLines: readonly string[]): boolean =>
  logLines.at(-1)?.includes('-i: error while loading shared libraries') === true
