/**
 * Fetches the RocksDB library from Maven Central, whose `rocksdbjni` jar contains the official build for every platform. Of the jar's 68
 * MB, only the file for this platform is kept. If the server supports range requests, only that file is downloaded: its offset in the jar
 * is pinned, like its hash.
 */
import * as E from 'fp-ts/lib/Either.js'
import { inflateRawSync } from 'node:zlib'
import { cacheDirectories, ignoredCopies } from './cache-directory.ts'
import { fetchJar, jarUrl, saveInCache, sha256Of, type Artifact, type Progress } from './download.ts'
import {
  LIBRARY_VARIABLE_HINT,
  JAR,
  cacheNameOf,
  platformName,
  VERSION,
  type JarFile,
} from './rocksdb-file.ts'

/** Downloads the library into the cache and returns its path. Errors: what was tried, and what the user can do. */
export const fetchRocksdb = async (file: JarFile): Promise<E.Either<Error, string>> => {
  for (const line of ignoredCopies(cacheDirectories('rocksdb'), cacheNameOf(file)))
    process.stderr.write(`${line}\n`)
  process.stderr.write(`downloading RocksDB ${VERSION} for ${platformName()} (only once)\n`)
  const bytes = await fetchJarFile(JAR, file, progressReporter(process.stderr))
  if (E.isLeft(bytes)) return E.left(new Error(withRemedy(bytes.left, file)))
  const path = await saveInCache(cacheDirectories('rocksdb'), cacheNameOf(file), bytes.right)
  return E.mapLeft(
    (why: string) =>
      new Error(`cannot save the RocksDB library:\n${why}\nrun 'monclave fetch' once as root, for all users`),
  )(path)
}

const withRemedy = (why: string, file: JarFile): string =>
  `there is no RocksDB library, and downloading it failed:
${why.replace(/^/gm, '  ')}
Do one of these:
  - behind a proxy: set HTTPS_PROXY=http://PROXY:PORT
  - use a mirror of Maven Central: MVNW_REPOURL=URL, with MVNW_USERNAME and MVNW_PASSWORD if it needs them
  - run 'monclave fetch' on another machine of this kind, and copy ${cacheNameOf(file)}
    from its ~/.cache/monclave (for root: /var/cache/monclave) to the same directory here
  - take ${file.name} out of ${jarUrl(JAR)}, and set ${LIBRARY_VARIABLE_HINT}`

const MEGABYTE = 1e6
/** Without a terminal, progress is printed in this many lines. */
const PROGRESS_LINES = 4

/** Returns a progress reporter. On a terminal it overwrites one line; elsewhere, such as in CI, it prints a few lines. */
export const progressReporter = (
  stream: Pick<NodeJS.WriteStream, 'write'> & { readonly isTTY?: boolean | undefined },
): Progress => {
  let partsDone = 0
  return (bytesDone, bytes) => {
    const text = `${(bytesDone / MEGABYTE).toFixed(1)} of ${(bytes / MEGABYTE).toFixed(1)} MB`
    const parts = bytes === 0 ? 0 : Math.floor((PROGRESS_LINES * bytesDone) / bytes)
    if (stream.isTTY === true) stream.write(`\r${text}${bytesDone < bytes ? '' : '\n'}`)
    else if (parts > partsDone) stream.write(`  ${text}\n`)
    partsDone = parts
  }
}

/** Downloads one file of a jar, inflates it and verifies its hash. Errors: a failed download or a hash mismatch. */
export const fetchJarFile = async (
  artifact: Artifact,
  file: JarFile,
  onProgress?: Progress,
): Promise<E.Either<string, Buffer>> => {
  const deflated = await fetchJar(artifact, file, onProgress)
  if (E.isLeft(deflated)) return deflated
  const bytes = E.tryCatch(() => inflateRawSync(deflated.right), String)
  const found = E.isRight(bytes) ? sha256Of(bytes.right) : bytes.left
  return E.isRight(bytes) && found === file.sha256
    ? bytes
    : E.left(`${artifact.name} ${artifact.version}: sha256 is ${found}, expected ${file.sha256}; not used`)
}
