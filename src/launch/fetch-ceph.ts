/**
 * Downloads the programs of a Ceph release from Debian's archive, with all that they depend on, and unpacks them as a root file system in
 * the cache. apt resolves the dependencies and checks the signature and the hashes. No script of a package runs.
 *
 * A root gets its name when it is complete, so the cache is usable whenever a fetch is interrupted.
 */
import * as E from 'fp-ts/lib/Either.js'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { RELEASE, releaseName } from '../codec/type/release.ts'
import { cacheDirectories, whyCacheDirectoryUntrusted } from '../node/cache-directory.ts'
import { createDirectory } from '../node/download.ts'
import { progressReporter } from '../node/fetch-rocksdb.ts'
import { now } from '../node/os/clock.ts'
import { describeSystemError } from '../node/os/system-error.ts'
import { findPrograms, isInstalled } from './ceph-programs.ts'
import { invocationOf } from './ceph-root.ts'
import { runForOutput } from './child-process.ts'
import { claimDirectory } from './claim.ts'
import { cacheNameOf, fetchedRoot, SUITES } from './fetched-ceph.ts'
import { type Archive, createApt } from './private-apt.ts'
import { deleteOnExit } from './watchdog.ts'

const TOOLS = ['apt-get', 'apt-config', 'dpkg-deb']
const PACKAGES = [
  ...['ceph-common', 'ceph-base', 'ceph-osd', 'ceph-mgr', 'ceph-mds', 'radosgw', 'ceph-mon', 'ceph-fuse'],
  // Debian's packages rely on the first three without naming them. openssl makes the gateway's certificates.
  ...['base-files', 'coreutils', 'dash', 'openssl', 'cephadm'],
]
const PART = '.part-'
/** After this time, an incomplete root is no longer that of a running fetch, but was left by a power failure. */
const PART_AGE_MAX_MS = 86_400_000
const POLL_MS = 200

type Output = Parameters<typeof progressReporter>[0]

/** Returns the root of `release`, and downloads it unless it is in the cache. Errors: a message for the user. */
export const fetchCeph = async (
  release: number,
  archive: Archive,
  output: Output,
): Promise<E.Either<string, string>> => {
  const found = fetchedRoot(release)
  if (found !== undefined) return E.right(found)
  const missing = TOOLS.filter((tool) => !isInstalled(tool))
  if (missing.length > 0)
    return E.left(
      `Ceph is fetched with Debian's tools, and this system lacks ${missing.join(', ')}. ` +
        'Install Ceph, or name a root file system that has it with: monclave run --ceph-root DIRECTORY',
    )
  const cache = await writableCache(cacheNameOf(release))
  if (E.isLeft(cache)) return cache
  const { root, work } = cache.right
  const onDeleted = deleteOnExit(work)
  const unclaim = await awaitClaim(root, output)
  try {
    if (existsSync(root)) return E.right(root)
    const built = await buildRoot(release, archive, work, output)
    // The claim does not exclude a fetch in another container, which may have been faster.
    if (E.isRight(built) && !existsSync(root)) renameSync(built.right, root)
    return E.as(built, root)
  } catch (error) {
    return existsSync(root) ? E.right(root) : E.left(`${work}: ${describeSystemError(error)}`)
  } finally {
    rmSync(work, { recursive: true, force: true })
    onDeleted()
    unclaim()
  }
}

/** The path of the root `name` in the first cache that can be used, and a new directory beside it that only this user can enter. */
const writableCache = async (name: string): Promise<E.Either<string, { root: string; work: string }>> => {
  const problems: string[] = []
  for (const directory of cacheDirectories('ceph'))
    try {
      if (whyCacheDirectoryUntrusted(directory) === undefined) await createDirectory(directory)
      const root = join(directory, name)
      const why = whyCacheDirectoryUntrusted(root)
      if (why !== undefined) problems.push(why)
      else {
        const parts = readdirSync(directory).filter((entry) => entry.startsWith(name + PART))
        for (const path of parts.map((part) => join(directory, part)))
          // eslint-disable-next-line no-restricted-syntax -- a file's time is a time of day
          if (now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) > PART_AGE_MAX_MS)
            rmSync(path, { recursive: true, force: true })
        return E.right({ root, work: mkdtempSync(root + PART) })
      }
    } catch (error) {
      problems.push(`${directory}: ${describeSystemError(error)}`)
    }
  return E.left(['there is no cache to save Ceph in; set XDG_CACHE_HOME:', ...problems].join('\n  '))
}

const awaitClaim = async (root: string, output: Output): Promise<() => void> => {
  for (let tries = 0; ; tries++) {
    const unclaim = await claimDirectory(root)
    if (unclaim !== undefined) return unclaim
    if (tries === 0) output.write('waiting for another process that fetches this release\n')
    await sleep(POLL_MS)
  }
}

const buildRoot = async (
  release: number,
  archive: Archive,
  work: string,
  output: Output,
): Promise<E.Either<string, string>> => {
  const files = await download(release, archive, join(work, 'apt'), output)
  if (E.isLeft(files)) return files
  const root = join(work, 'tree')
  mkdirSync(root)
  output.write(`unpacking ${files.right.length} packages\n`)
  const unpacked = await unpack(files.right, root, output)
  if (E.isLeft(unpacked)) return unpacked
  if (release === RELEASE.reef) repairModules(root)
  // Other users cannot write to root's cache, and would compile Python's modules at every start.
  if (process.getuid?.() === 0) await compileModules(root)
  // Packages have set-user-ID programs, such as sudo, which would never get an update here.
  const modes = await runForOutput(['chmod', '-R', 'ug-s,go-w,a+rX', root])
  if (E.isLeft(modes)) return modes
  const programs = await findPrograms(root, ['osd', 'mgr', 'mds'], true)
  if (E.isLeft(programs)) return programs
  if (programs.right.release !== release)
    return E.left(`the packages contain Ceph ${programs.right.version}, not ${releaseName(release)}`)
  return E.as(await runForOutput(['sync', '--file-system', root]), root)
}

/** Returns the paths of the downloaded packages. */
const download = async (
  release: number,
  archive: Archive,
  directory: string,
  output: Output,
): Promise<E.Either<string, readonly string[]>> => {
  const suite = SUITES.get(release) ?? ''
  const created = await createApt(directory, suite, archive)
  if (E.isLeft(created)) return created
  const { apt, mirror, archives } = created.right
  const refuse = (why: string) =>
    E.left(
      `Ceph ${release} cannot be fetched from ${suite} at ${mirror}:\n${why.replace(/^/gm, '  ')}\n` +
        'Choose another mirror or a snapshot of Debian with --mirror, or use monclave run --ceph-root',
    )
  output.write(`reading the packages of Debian ${suite} at ${mirror}\n`)
  const update = await apt(['update', '--error-on=any'])
  const list = E.isLeft(update) ? update : await apt(['install', '--print-uris', ...PACKAGES])
  if (E.isLeft(list)) return refuse(list.left)
  // Each line has a URL, a file's name and its size.
  const version = / ceph-osd_(?:\d+%3a)?([\d.]+)/.exec(list.right)?.[1] ?? 'of an unknown version'
  if (parseInt(version) !== release) return refuse(`this suite now has Ceph ${version}`)
  const bytes = [...list.right.matchAll(/^'\S+ \S+ (\d+)/gm)].reduce((sum, [, n]) => sum + Number(n), 0)
  output.write(`downloading Ceph ${version} and its libraries, ${Math.round(bytes / 1e6)} MB\n`)
  const report = progressReporter(output)
  // Source: apt doc/progress-reporting.md.
  const args = ['install', '--download-only', '-o', 'APT::Status-Fd=1', ...PACKAGES]
  const downloaded = await apt(args, (text) => {
    const percent = Number([...text.matchAll(/^dlstatus:\d+:([\d.]+):/gm)].at(-1)?.[1] ?? 100)
    if (percent < 100) report((bytes * percent) / 100, bytes)
  })
  if (E.isLeft(downloaded)) return refuse(downloaded.left)
  report(bytes, bytes)
  return E.right(readdirSync(archives).flatMap((name) => (name.endsWith('.deb') ? join(archives, name) : [])))
}

const unpack = async (
  files: readonly string[],
  root: string,
  output: Output,
): Promise<E.Either<string, unknown>> => {
  const queue = files.map((path) => ({ path, size: statSync(path).size })).sort((a, b) => a.size - b.size)
  const bytes = queue.reduce((sum, { size }) => sum + size, 0)
  const report = progressReporter(output)
  let bytesDone = 0
  const unpackNext = async (): Promise<E.Either<string, unknown>> => {
    const file = queue.pop()
    if (file === undefined) return E.right(undefined)
    const result = await runForOutput(['dpkg-deb', '--extract', file.path, root])
    report((bytesDone += file.size), bytes)
    return E.isLeft(result) ? result : unpackNext()
  }
  const results = await Promise.all(Array.from({ length: availableParallelism() }, unpackNext))
  return results.find(E.isLeft) ?? E.right(undefined)
}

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
