/**
 * The headers and libraries of librados, librbd and libcephfs that `monclave fetch --ceph RELEASE --dev` keeps beside the release's root,
 * and the variables with which a command builds against them.
 *
 * The libraries may need a newer C library than the machine has, so a program that uses them must start with their dynamic loader. No
 * variable passes options to every linker, and they must not reach other programs. So COMPILER_PATH, in which gcc and clang look for
 * `ld`, names a script that adds them if Ceph's libraries are linked. Source: gcc(1), ENVIRONMENT.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, delimiter, join } from 'node:path'
import { cachedPath, cacheDirectories } from '../node/cache-directory.ts'
import { trySystemCall } from '../node/os/system-error.ts'

export const DEVELOPMENT_SUFFIX = '-dev'
export const CLIENT_LIBRARIES = ['rados', 'rbd', 'cephfs']
export const LIBRARY_DIRECTORY = `usr/lib/${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
/** The names under which a compiler looks for a linker, depending on `-fuse-ld`. */
const LINKERS = ['ld', 'ld.bfd', 'ld.gold', 'ld.lld', 'ld.mold']

/** The development files for the programs in `root`; undefined if they have not been fetched. */
export const developmentFilesOf = (root: string): string | undefined => {
  const path = trySystemCall(() => realpathSync(root))
  return E.isLeft(path)
    ? undefined
    : cachedPath(cacheDirectories('ceph'), basename(path.right) + DEVELOPMENT_SUFFIX)
}

/**
 * The program itself must need all of `needed`: Debian's libraries have a RUNPATH, with which they would ignore the program's path, and
 * find the libraries of the machine's own Ceph. Source: ld.so(8).
 */
const linkerScript = (loader: string | undefined, needed: readonly string[]): string => `#!/bin/sh
own=\${0%/*}
lib=\${own%/*}/${LIBRARY_DIRECTORY}
# The linker that the compiler would have chosen.
linker=$(IFS=:; for directory in $COMPILER_PATH $PATH; do
  [ ! -d "$directory/../pkgconfig-monclave" ] && [ -x "$directory/\${0##*/}" ] && echo "$directory/\${0##*/}" && break
done)
[ -n "$linker" ] || { echo "\${0##*/} is not installed" >&2; exit 127; }
for argument; do
  case $argument in @*) cat "\${argument#@}" ;; *) printf '%s\\n' "$argument" ;; esac
done | grep -Eq '(^|[ "/:])(-l|lib)(${CLIENT_LIBRARIES.join('|')}|radosstriper)($|[ "]|\\.so)' || exec "$linker" "$@"
exec "$linker" -L"$lib" -L"$lib/ceph" "$@" --disable-new-dtags -rpath "$lib/ceph:$lib" --allow-shlib-undefined \\
  ${loader === undefined ? '' : `--dynamic-linker "$lib/${loader}" `}--no-as-needed ${needed.map((name) => `-l:${name}`).join(' ')}
`

/** Its paths are relative, so that the cache may move. */
const pkgConfigFile = (library: string, version: string): string => `prefix=\${pcfiledir}/..
includedir=\${prefix}/usr/include
libdir=\${prefix}/${LIBRARY_DIRECTORY}

Name: lib${library}
Description: lib${library} of Ceph
Version: ${version}
Cflags: -I\${includedir} -D_FILE_OFFSET_BITS=64
Libs: -L\${libdir} -l${library}
`

/** Adds the linker and the files of pkg-config to unpacked packages. `loader` and `needed` are names of files among their libraries. */
export const writeBuildFiles = (
  directory: string,
  version: string,
  loader: string | undefined,
  needed: readonly string[],
): void => {
  for (const name of ['linker', 'pkgconfig-monclave']) mkdirSync(join(directory, name))
  for (const name of LINKERS)
    writeFileSync(join(directory, 'linker', name), linkerScript(loader, needed), { mode: 0o755 })
  for (const library of CLIENT_LIBRARIES)
    for (const name of [library, `lib${library}`])
      writeFileSync(join(directory, 'pkgconfig-monclave', `${name}.pc`), pkgConfigFile(library, version))
}

/** The link to the development files in a cluster's directory. */
export const developmentLink = ({ directory }: { readonly directory: string }): string =>
  join(directory, 'ceph-dev')

/** Go splits its flags at blanks outside of quotes. */
const goFlag = (flag: string): string => (/\s/.test(flag) ? `"${flag}"` : flag)

/** What goes before the inherited value of each variable. The paths are those of the cache, so that builds outlive a temporary cluster. */
export const buildPrefixes = (cluster: {
  readonly directory: string
}): readonly (readonly [name: string, value: string, separator: string])[] => {
  if (!existsSync(developmentLink(cluster))) return []
  const at = (name: string): string => join(realpathSync(developmentLink(cluster)), name)
  return [
    ['CPATH', at('usr/include'), delimiter],
    ['LIBRARY_PATH', at(LIBRARY_DIRECTORY), delimiter],
    ['COMPILER_PATH', at('linker'), delimiter],
    ['PKG_CONFIG_PATH', at('pkgconfig-monclave'), delimiter],
    // Go's build cache ignores the variables above, and would reuse what it has built for another release.
    ['CGO_CPPFLAGS', goFlag(`-I${at('usr/include')}`), ' '],
    ['CGO_LDFLAGS', goFlag(`-L${at(LIBRARY_DIRECTORY)}`), ' '],
  ]
}
