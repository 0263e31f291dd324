/** Downloads the packages of a Ceph release from one mirror, and keeps what has arrived if it fails. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { sha256Of } from '#io/download/download.ts'
import { progressReporter } from '#io/download/fetch-rocksdb.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import type { PackageSet } from './package-set.ts'
import type { Apt } from './private-apt.ts'

export type Output = Parameters<typeof progressReporter>[0]

export interface FetchFailure {
  /** `suite`: the mirror works, but has no usable Ceph of this release. `machine`: no other mirror would help. */
  readonly cause: 'mirror' | 'suite' | 'machine'
  readonly why: string
}

export interface Downloaded {
  /** The paths of the packages. */
  readonly files: readonly string[]
  readonly version: string
}

interface Package {
  readonly path: string
  readonly bytes: number
  readonly sha256: string
}

/** apt itself repeats a request neither after a 404, nor after a 503 without a body. */
const DOWNLOAD_ATTEMPTS = 3
const RETRY_MS = 1000

const listPackages = async (
  apt: Apt,
  { release, packages: names }: PackageSet,
): Promise<E.Either<FetchFailure, { readonly version: string; readonly packages: readonly Package[] }>> => {
  const update = await apt.update()
  if (E.isLeft(update))
    return E.left({
      cause: update.left.includes('does not have a Release file') ? 'suite' : 'mirror',
      why: update.left,
    })
  const list = await apt.run(['install', ...names, '--print-uris', '-o', 'Acquire::ForceHash=SHA256'])
  if (E.isLeft(list)) return E.left({ cause: 'suite', why: list.left })
  const version =
    new RegExp(` ${names[0] ?? ''}_(?:\\d+%3a)?([\\d.]+)`).exec(list.right)?.[1] ?? 'of an unknown version'
  if (parseInt(version) !== release)
    return E.left({ cause: 'suite', why: `this suite now has Ceph ${version}` })
  // Each line has a URL, a file's name, its size and its hash.
  const packages = [...list.right.matchAll(/^'.*' (\S+) (\d+)(?: SHA256:(\w+))?/gm)].map(
    ([, name = '', bytes, sha256 = 'none']) => ({
      path: join(apt.archives, name),
      bytes: Number(bytes),
      sha256,
    }),
  )
  return E.right({ version, packages })
}

const missingBytes = (packages: readonly Package[]): number =>
  packages.reduce((sum, { path, bytes }) => sum + (existsSync(path) ? 0 : bytes), 0)

/** apt trusts a file in its own directory by its size, so the hash of the signed index is checked here. */
const reuseKept = (packages: readonly Package[], kept: string): void => {
  for (const { path, sha256 } of packages) {
    const bytes = trySystemCall(() => readFileSync(join(kept, sha256)))
    if (E.isRight(bytes) && sha256Of(bytes.right) === sha256) writeFileSync(path, bytes.right)
  }
}

/** The directory `kept` has the packages of failed downloads, named by their hashes. */
export const downloadPackages = async (
  apt: Apt,
  set: PackageSet,
  kept: string,
  output: Output,
): Promise<E.Either<FetchFailure, Downloaded>> => {
  const listed = await listPackages(apt, set)
  if (E.isLeft(listed)) return listed
  const { version, packages } = listed.right
  reuseKept(packages, kept)
  for (let attempt = 1; ; attempt++) {
    const bytes = missingBytes(packages)
    const what = attempt === 1 ? `Ceph ${version} and its libraries` : 'the failed packages again'
    output.write(`downloading ${what}, ${Math.round(bytes / 1e6)} MB\n`)
    const report = progressReporter(output)
    // Source: apt doc/progress-reporting.md.
    const args = ['install', ...set.packages, '--download-only', '-o', 'APT::Status-Fd=1']
    const result = await apt.run(args, (text) => {
      const percent = Number([...text.matchAll(/^dlstatus:\d+:([\d.]+):/gm)].at(-1)?.[1] ?? 100)
      if (percent < 100) report((bytes * percent) / 100, bytes)
    })
    if (E.isRight(result)) {
      report(bytes, bytes)
      return E.right({ files: packages.map(({ path }) => path), version })
    }
    if (attempt === DOWNLOAD_ATTEMPTS) {
      for (const { path, sha256 } of packages.filter((one) => existsSync(one.path))) {
        mkdirSync(kept, { recursive: true, mode: 0o700 })
        renameSync(path, join(kept, sha256))
      }
      return E.left({ cause: 'mirror', why: result.left })
    }
    await sleep(RETRY_MS)
  }
}
