/**
 * Downloads packages of a Ceph release from Debian's archive, with all that they depend on, and unpacks them as a root file system in
 * the cache. apt resolves the dependencies and checks the signature and the hashes. No script of a package runs.
 *
 * A root gets its name when it is complete, so the cache is usable whenever a fetch is interrupted.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { cachedPath, cacheDirectories, whyCacheDirectoryUntrusted } from '#io/download/cache-directory.ts'
import { createDirectory } from '#io/download/download.ts'
import { progressReporter } from '#io/download/fetch-rocksdb.ts'
import { now } from '#io/os/clock.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { claimDirectory } from '../claim.ts'
import { runForOutput } from '../process/child-process.ts'
import { deleteOnExit } from '../process/watchdog.ts'
import { isInstalled } from './ceph-programs.ts'
import { type Archive, defaultMirrors, SNAPSHOT } from './debian-archive.ts'
import { type Downloaded, downloadPackages, type FetchFailure, type Output } from './download-packages.ts'
import { SUITES } from './fetched-ceph.ts'
import type { PackageSet } from './package-set.ts'
import { createApt } from './private-apt.ts'

const TOOLS = ['apt-get', 'apt-config', 'dpkg-deb']
const PART = '.part-'
/** After this time, an incomplete root is no longer that of a running fetch, but was left by a power failure. */
const PART_AGE_MAX_MS = 86_400_000
const POLL_MS = 200

/** Returns the directory of `set`, and downloads it unless it is in the cache. Errors: a message for the user. */
export const fetchCeph = async (
  set: PackageSet,
  archive: Archive,
  output: Output,
): Promise<E.Either<string, string>> => {
  const found = cachedPath(cacheDirectories('ceph'), set.name)
  if (found !== undefined) return E.right(found)
  const missing = TOOLS.filter((tool) => !isInstalled(tool))
  if (missing.length > 0)
    return E.left(
      `Ceph is fetched with Debian's tools, and this system lacks ${missing.join(', ')}. ` +
        'Install Ceph, or name a root file system that has it with: monclave run --ceph-root DIRECTORY',
    )
  const cache = await writableCache(set.name)
  if (E.isLeft(cache)) return cache
  const { root, work } = cache.right
  const onDeleted = deleteOnExit(work)
  const unclaim = await awaitClaim(root, output)
  try {
    if (existsSync(root)) return E.right(root)
    const kept = `${root}.downloads`
    const built = await buildFromAnyMirror(set, archive, { work, kept }, output)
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
  set: PackageSet,
  { mirror: named, keyring }: Archive,
  { work, kept }: { readonly work: string; readonly kept: string },
  output: Output,
): Promise<E.Either<string, string>> => {
  const suite = SUITES.get(set.release) ?? ''
  const attempt = join(work, 'attempt')
  let why = ''
  for (const mirror of new Set([...(named === undefined ? await defaultMirrors() : [named]), SNAPSHOT])) {
    rmSync(attempt, { recursive: true, force: true })
    output.write(`reading the packages of Debian ${suite} at ${mirror.replace(/\/\/[^/]*@/, '//')}\n`)
    const apt = await createApt(join(attempt, 'apt'), suite, mirror, keyring)
    const files = await downloadPackages(apt, set, kept, output)
    const built = E.isLeft(files) ? files : await buildRoot(set, files.right, join(attempt, 'tree'), output)
    if (E.isRight(built)) return built
    why = built.left.why
    if (built.left.cause === 'machine') return E.left(why)
    output.write(`${why.replace(/^/gm, '  ')}\n`)
    if (named !== undefined && built.left.cause === 'mirror') break
  }
  return E.left(
    [
      `Ceph ${set.release} cannot be fetched.`,
      ...(existsSync(kept) ? [`The next fetch continues with the packages in ${kept}.`] : []),
      ...(why.includes('is not signed') ? ['If the archive has other keys, name them with --keyring.'] : []),
      'Choose another mirror of Debian with --mirror, or use monclave run --ceph-root',
    ].join('\n'),
  )
}

const buildRoot = async (
  set: PackageSet,
  { files: downloaded, version }: Downloaded,
  root: string,
  output: Output,
): Promise<E.Either<FetchFailure, string>> => {
  mkdirSync(root)
  const files = set.toUnpack(downloaded)
  output.write(`unpacking ${files.length} packages\n`)
  const unpacked = await unpack(files, root, output)
  if (E.isLeft(unpacked)) return E.left({ cause: 'machine', why: unpacked.left })
  const finished = await set.finish(root, version)
  if (E.isLeft(finished)) return E.left({ cause: 'suite', why: finished.left })
  // Packages have set-user-ID programs, such as sudo, which would never get an update here.
  const modes = await runForOutput(['chmod', '-R', 'ug-s,go-w,a+rX', root])
  if (E.isLeft(modes)) return E.left({ cause: 'machine', why: modes.left })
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
