/** The releases of Ceph whose programs tests start: the system's, and newer ones in directories created by tools/ci/ceph-root. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'

/** Gives the command that starts a program of one release; its process becomes that program. */
export type CephPrograms = (
  program: string,
  args: readonly string[],
) => readonly [program: string, args: readonly string[]]

export interface CephRelease {
  /** `16.2.15` */
  readonly version: string
  readonly programs: CephPrograms
}

/** Names of root directories, oldest release first. With CEPH_SUITES=trixie,umbrella the tests take .cache/ceph-root/umbrella as the newest. */
export const NEWER_SUITES = (process.env['CEPH_SUITES'] ?? 'trixie,forky').split(',')

const TIMEOUT_MS = 60_000
const ROOTS = resolve(import.meta.dirname, '../../../.cache/ceph-root')
// Only the new process sees the other release's /usr; all other directories are the system's. An OSD of Debian 13 looks for
// its classes below the working directory, which is / for services.
const WITH_OTHER_USR = 'mount --bind "$0/usr" /usr && cd / && exec "$@"'

export const systemPrograms: CephPrograms = (program, args) => [program, args]

const programsIn =
  (root: string): CephPrograms =>
  (program, args) => ['unshare', ['--mount', 'sh', '-c', WITH_OTHER_USR, root, program, ...args]]

/** Output of a program that must succeed; its stderr is shown only when it fails. */
export const runProgram = (
  programs: CephPrograms,
  program: string,
  args: readonly string[],
  input?: string,
): string => {
  const done = spawnSync(...programs(program, args), {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    ...(input === undefined ? {} : { input }),
  })
  assert.equal(done.status, 0, `${program} ${args.join(' ')}: ${done.stderr}`)
  return done.stdout
}

const WRAPPED =
  'ceph ceph-mds ceph-mon ceph-osd ceph-kvstore-tool ceph-monstore-tool ceph-objectstore-tool monmaptool'.split(
    ' ',
  )

/** Puts scripts that start the programs of a release into `directory`. Returns a PATH in which they come first. */
export const pathWith = (programs: CephPrograms, directory: string): string => {
  const path = process.env['PATH'] ?? ''
  for (const name of WRAPPED) {
    const command = programs(name, []).flat().map(shellQuote).join(' ')
    writeFileSync(join(directory, name), `#!/bin/sh\nPATH=${shellQuote(path)}\nexec ${command} "$@"\n`, {
      mode: 0o755,
    })
  }
  return `${directory}:${path}`
}

/** Undefined when the programs cannot be started. */
const releaseOf = (programs: CephPrograms): CephRelease | undefined => {
  const said = spawnSync(...programs('ceph-mon', ['--version']), { encoding: 'utf8' })
  const version = /version (\S+)/.exec(said.stdout)?.[1]
  return version === undefined ? undefined : { version, programs }
}

/** The installed ones of these releases, oldest first: the system's, Debian 13's and Debian testing's. */
export const cephReleases = (suites = NEWER_SUITES): readonly CephRelease[] =>
  [systemPrograms, ...suites.map((suite) => programsIn(resolve(ROOTS, suite)))].flatMap(
    (programs) => releaseOf(programs) ?? [],
  )

/** The release with that number: the system's, or that of any root directory in .cache/ceph-root. */
export const requireRelease = (release: string): CephRelease => {
  const found = cephReleases(existsSync(ROOTS) ? readdirSync(ROOTS) : []).find(({ version }) =>
    version.startsWith(`${release}.`),
  )
  assert.ok(
    found,
    `Ceph ${release} is not installed: use tools/ci/ceph-root, or put a root directory with its programs into ${ROOTS}`,
  )
  return found
}
