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
import { type Archive, defaultMirrors, SNAPSHOT } from './debian-archive.ts'
import { downloadPackages, type FetchFailure, type Output } from './download-packages.ts'
import { cacheNameOf, fetchedRoot, SUITES } from './fetched-ceph.ts'
import { createApt } from './private-apt.ts'
import { deleteOnExit } from './watchdog.ts'

const TOOLS = ['apt-get', 'apt-config', 'dpkg-deb']
const PART = '.part-'
/** After this time, an incomplete root is no longer that of a running fetch, but was left by a power failure. */
const PART_AGE_MAX_MS = 86_400_000
const POLL_MS = 200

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
    const kept = `${root}.downloads`
    const built = await buildFromAnyMirror(release, archive, { work, kept }, output)
    if (E.isRight(built)) rmSync(kept, { recursive: true, force: true })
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

/** Tries each mirror, and then the snapshot. A mirror that the user has named is left only if its suite has moved on. */
const buildFromAnyMirror = async (
  release: number,
  { mirror: named, keyring }: Archive,
  { work, kept }: { readonly work: string; readonly kept: string },
  output: Output,
): Promise<E.Either<string, string>> => {
  const suite = SUITES.get(release) ?? ''
  const attempt = join(work, 'attempt')
  let why = ''
  for (const mirror of new Set([...(named === undefined ? await defaultMirrors() : [named]), SNAPSHOT])) {
    rmSync(attempt, { recursive: true, force: true })
    output.write(`reading the packages of Debian ${suite} at ${mirror.replace(/\/\/[^/]*@/, '//')}\n`)
    const apt = await createApt(join(attempt, 'apt'), suite, mirror, keyring)
    const files = await downloadPackages(apt, release, kept, output)
    const built = E.isLeft(files)
      ? files
      : await buildRoot(release, files.right, join(attempt, 'tree'), output)
    if (E.isRight(built)) return built
    why = built.left.why
    if (built.left.cause === 'machine') return E.left(why)
    output.write(`${why.replace(/^/gm, '  ')}\n`)
    if (named !== undefined && built.left.cause === 'mirror') break
  }
  return E.left(
    [
      `Ceph ${release} cannot be fetched.`,
      ...(existsSync(kept) ? [`The next fetch continues with the packages in ${kept}.`] : []),
      ...(why.includes('is not signed') ? ['If the archive has other keys, name them with --keyring.'] : []),
      'Choose another mirror of Debian with --mirror, or use monclave run --ceph-root',
    ].join('\n'),
  )
}

const buildRoot = async (
  release: number,
  files: readonly string[],
  root: string,
  output: Output,
): Promise<E.Either<FetchFailure, string>> => {
  mkdirSync(root)
  output.write(`unpacking ${files.length} packages\n`)
  const unpacked = await unpack(files, root, output)
  if (E.isLeft(unpacked)) return E.left({ cause: 'machine', why: unpacked.left })
  if (release === RELEASE.reef) repairModules(root)
  // Other users cannot write to root's cache, and would compile Python's modules at every start.
  if (process.getuid?.() === 0) await compileModules(root)
  // Packages have set-user-ID programs, such as sudo, which would never get an update here.
  const modes = await runForOutput(['chmod', '-R', 'ug-s,go-w,a+rX', root])
  if (E.isLeft(modes)) return E.left({ cause: 'machine', why: modes.left })
  const programs = await findPrograms(root, ['osd', 'mgr', 'mds'], true)
  if (E.isLeft(programs)) return E.left({ cause: 'suite', why: programs.left })
  if (programs.right.release !== release)
    return E.left({
      cause: 'suite',
      why: `the packages contain Ceph ${programs.right.version}, not ${releaseName(release)}`,
    })
  const synced = await runForOutput(['sync', '--file-system', root])
  return E.isLeft(synced) ? E.left({ cause: 'machine', why: synced.left }) : E.right(root)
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
