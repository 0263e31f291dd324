/** `monclave fetch`: downloads the RocksDB library and, on request, the programs of a Ceph release. */
import { Command, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { releaseName } from '#ceph/codec/type/release.ts'
import { rocksdbFrom } from '#io/download/rocksdb.ts'
import { pluginProblems } from '../launch/ceph/ceph-root.ts'
import { parseRelease, SUITES } from '../launch/ceph/fetched-ceph.ts'

interface FetchArguments {
  readonly ceph?: string
  readonly dev?: boolean
  readonly mirror?: string
  readonly keyring?: string
  readonly forProgram?: boolean
}

type Print = (text: string) => void

const RELEASES = [...SUITES.keys()].map((release) => `${releaseName(release)} (${release})`).join(', ')

export const fetchCommand = (finish: (code: number) => void, write: Print, writeError: Print): Command =>
  new Command('fetch')
    .summary('download the RocksDB library, and with --ceph the daemons and tools of a Ceph release')
    .description(
      'download the RocksDB library now, for use without network; `run` downloads it when needed\n\n' +
        'That download obeys HTTPS_PROXY, NO_PROXY and XDG_CACHE_HOME. MVNW_REPOURL, MVNW_USERNAME and MVNW_PASSWORD select a ' +
        'mirror of Maven Central, and MONCLAVE_ROCKSDB names a library to use instead.\n\n' +
        'With --ceph, also download the daemons and tools of a Ceph release from Debian, for `run --release`, and print their ' +
        'directory. This needs apt and dpkg-deb, but not root. To update a release, delete its directory, and the one that adds -dev to its name.\n\n' +
        'It tries the machine’s mirror, Debian’s own, and then a snapshot of 31 October 2026, because release 20 comes from the ' +
        'testing suite, which moves on. It has Debian’s keys, accepts expired indexes, and keeps the packages of a failed download. ' +
        'It obeys HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY, in upper or lower case.',
    )
    .option('--ceph <release>', `one of ${RELEASES}`)
    .option(
      '--dev',
      'also the headers and libraries of librados, librbd and libcephfs, against which the command of `run` then builds',
    )
    .option('--mirror <url>', 'a mirror of Debian (default: that of apt on this machine, or deb.debian.org)')
    .option('--keyring <file>', 'the keys that may have signed the mirror (default: Debian’s)')
    .addOption(new Option('--for-program', 'print an error on stdout').hideHelp())
    .action(async (args: FetchArguments) => {
      const result = await fetchAll(args)
      if (E.isLeft(result)) (args.forProgram === true ? write : writeError)(result.left)
      else if (result.right !== undefined) write(result.right)
      finish(E.isLeft(result) ? 1 : 0)
    })

/** Returns the root of the Ceph release, if one is asked for. Errors: a message for the user. */
const fetchAll = async (args: FetchArguments): Promise<E.Either<string, string | undefined>> => {
  const { ceph, dev = false, mirror, keyring } = args
  const release = parseRelease(ceph ?? '')
  if (ceph !== undefined && !SUITES.has(release ?? 0))
    return E.left(`--ceph ${ceph}: Debian has ${RELEASES}; for another release, use monclave run --ceph-root`)
  if (ceph === undefined && (mirror ?? keyring) !== undefined)
    return E.left('--mirror and --keyring need --ceph')
  if (ceph === undefined && dev) return E.left(`--dev needs --ceph, with one of ${RELEASES}`)
  if (mirror !== undefined && !/^[\w+]+:\S+$/.test(mirror))
    return E.left(`--mirror ${mirror}: expected a URL`)
  // Loaded only here: other commands download the library by running `monclave fetch` in a child process.
  const { fetchRocksdb } = await import('#io/download/fetch-rocksdb.ts')
  const library = await rocksdbFrom(fetchRocksdb)()
  if (E.isLeft(library)) return E.left(library.left.message)
  if (ceph === undefined || release === undefined) return E.right(undefined)
  const { fetchCeph } = await import('../launch/ceph/fetch-ceph.ts')
  const { developmentFiles, programsOf } = await import('../launch/ceph/package-set.ts')
  const root = await fetchCeph(programsOf(release), { mirror, keyring }, process.stderr)
  if (E.isLeft(root)) return root
  if (dev) {
    const files = await fetchCeph(developmentFiles(release), { mirror, keyring }, process.stderr)
    if (E.isLeft(files)) return files
    process.stderr.write(
      `the headers and libraries are in ${files.right}; to build with them: monclave run --release ${releaseName(release)} -- COMMAND\n`,
    )
  }
  const problems = await pluginProblems(root.right)
  if (problems.length > 0)
    process.stderr.write(
      `warning: some plugins cannot be loaded; to fetch this release again, delete ${root.right}\n  ${problems.join('\n  ')}\n`,
    )
  return root
}
