/** What `monclave fetch --ceph` can download: the programs of a release, and its development files. Each becomes a directory in the cache. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { runForOutput } from '../process/child-process.ts'
import { findPrograms } from './ceph-programs.ts'
import { invocationOf } from './ceph-root.ts'
import {
  CLIENT_LIBRARIES,
  DEVELOPMENT_SUFFIX,
  LIBRARY_DIRECTORY,
  writeBuildFiles,
} from './development-files.ts'
import { cacheNameOf } from './fetched-ceph.ts'

export interface PackageSet {
  readonly release: number
  /** The name of its directory. */
  readonly name: string
  /** Arguments of `apt-get install`. The first has Ceph's version. */
  readonly packages: readonly string[]
  /** Chooses among the downloaded files. */
  readonly toUnpack: (files: readonly string[]) => readonly string[]
  /** Completes the unpacked files, and checks that they work. Errors: why they do not. */
  readonly finish: (directory: string, version: string) => Promise<E.Either<string, unknown>>
}

const PROGRAM_PACKAGES = [
  ...['ceph-osd', 'ceph-common', 'ceph-base', 'ceph-mgr', 'ceph-mds', 'radosgw', 'ceph-mon', 'ceph-fuse'],
  // A pattern, because a mirror may lack it.
  '?exact-name(rbd-mirror)',
  // Debian's packages rely on the first three without naming them. openssl makes the gateway's certificates.
  ...['base-files', 'coreutils', 'dash', 'openssl', 'cephadm'],
]
/** The plugins for zlib and lz4 need this library without naming it. A pattern may match nothing, as on ARM. Source: apt-patterns(7). */
const PLUGIN_LIBRARIES = '?and(?name(^libqatzip[0-9]+$),?architecture(amd64))'

export const programsOf = (release: number): PackageSet => ({
  release,
  name: cacheNameOf(release),
  packages: [...PROGRAM_PACKAGES, ...(release >= RELEASE.tentacle ? [PLUGIN_LIBRARIES] : [])],
  toUnpack: (files) => files,
  finish: async (root) => {
    if (release === RELEASE.reef) repairModules(root)
    // Other users cannot write to root's cache, and would compile Python's modules at every start.
    if (process.getuid?.() === 0) await compileModules(root)
    const programs = await findPrograms(root, ['osd', 'mgr', 'mds'], true)
    return E.isRight(programs) && programs.right.release !== release
      ? E.left(`the packages contain Ceph ${programs.right.version}, not ${releaseName(release)}`)
      : programs
  },
})

/**
 * In Debian 13, managers load no modules, because all modules import bcrypt, which only one of them can load. Only the dashboard needs
 * it, to hash passwords, so an empty library is sufficient for the others. `restful` needs another library of that kind.
 */
const repairModules = (root: string): void => {
  const bcrypt = join(root, 'usr/lib/python3/dist-packages/bcrypt')
  if (!existsSync(bcrypt)) return
  for (const path of [bcrypt, join(root, 'usr/share/ceph/mgr/restful')])
    rmSync(path, { recursive: true, force: true })
  writeFileSync(`${bcrypt}.py`, '')
}

/** The result does not matter: a module that is not compiled is only slower. */
const compileModules = async (root: string): Promise<void> => {
  const compile = ['python3', '-m', 'compileall', '-q', '-x', '/tests?/', 'usr/lib', 'usr/share/ceph/mgr']
  const { command, variables } = invocationOf(root, compile)
  await runForOutput(command, { variables, cwd: root })
}

/** The packages of the C and C++ runtime. A program needs those of its compiler or newer ones. */
const RUNTIME_PACKAGE = /^(?:libc6|libstdc\+\+6|libgcc-s1)_/
const LOADER = /^ld-linux/

/** The minor version of this machine's glibc; 0 for another C library. */
const machineGlibc = (): number =>
  Number(/"glibcVersionRuntime":"2\.(\d+)/.exec(JSON.stringify(process.report.getReport()))?.[1] ?? 0)

/** Leaves out the packages' runtime if this machine's, whose glibc has the version 2.`glibc`, is new enough. */
export const withNewestRuntime = (files: readonly string[], glibc: number): readonly string[] =>
  files.some((file) => Number(/^libc6_2\.(\d+)/.exec(basename(file))?.[1] ?? 0) > glibc)
    ? files
    : files.filter((file) => !RUNTIME_PACKAGE.test(basename(file)))

export const developmentFiles = (release: number): PackageSet => ({
  release,
  name: cacheNameOf(release) + DEVELOPMENT_SUFFIX,
  packages: [...CLIENT_LIBRARIES, 'radospp', 'radosstriper'].map((name) => `lib${name}-dev`),
  toUnpack: (files) => withNewestRuntime(files, machineGlibc()),
  finish: async (directory, version) => {
    // Debian 12 has some libraries in /lib.
    if (existsSync(join(directory, 'lib'))) {
      const merged = await runForOutput(['cp', '-a', join(directory, 'lib'), join(directory, 'usr')])
      if (E.isLeft(merged)) return merged
      rmSync(join(directory, 'lib'), { recursive: true })
    }
    const libraries = join(directory, LIBRARY_DIRECTORY)
    const loader = readdirSync(libraries).find((name) => LOADER.test(name))
    const path = `${libraries}/ceph:${libraries}`
    for (const name of CLIENT_LIBRARIES) {
      const library = join(libraries, `lib${name}.so`)
      const list = await (loader === undefined
        ? runForOutput(['ldd', library], { variables: { LD_LIBRARY_PATH: path } })
        : runForOutput([
            join(libraries, loader),
            '--inhibit-cache',
            '--library-path',
            path,
            '--list',
            library,
          ]))
      if (E.isLeft(list)) return list
      if (list.right.includes('not found')) return E.left(`lib${name} cannot be loaded:\n${list.right}`)
    }
    writeBuildFiles(directory, version)
    return E.right(undefined)
  },
})
