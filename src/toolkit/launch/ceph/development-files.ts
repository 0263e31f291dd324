/**
 * The headers and libraries of librados, librbd and libcephfs that `monclave fetch --ceph RELEASE --dev` keeps beside the release's root,
 * and the variables with which a command builds against them.
 *
 * Standard variables let compilers and build systems find the files. But the libraries may need a newer C library than the machine has,
 * so a program that uses them must start with their dynamic loader. LDFLAGS would give that loader to all other programs and extension
 * modules too, and neither a plain `cc` nor rustc reads it. So COMPILER_PATH, in which gcc and clang look for `ld`, names a script that
 * adds the options if Ceph's libraries are linked. Source: gcc(1), ENVIRONMENT.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, delimiter, join } from 'node:path'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'
import { trySystemCall } from '#io/os/system-error.ts'

interface Located {
  readonly directory: string
}

export const DEVELOPMENT_SUFFIX = '-dev'
export const CLIENT_LIBRARIES = ['rados', 'rbd', 'cephfs']
export const LIBRARY_DIRECTORY = `usr/lib/${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
/**
 * The names under which a compiler looks for a linker, depending on `-fuse-ld`. gcc looks for `real-ld` first, and so finds it even if
 * rustc has named a directory with its own linker. Source: GCC Internals, "collect2".
 */
const LINKERS = ['real-ld', 'ld', 'ld.bfd', 'ld.gold', 'ld.lld', 'ld.mold']

/** The development files for the programs in `root`; undefined if they have not been fetched. */
export const developmentFilesOf = (root: string): string | undefined => {
  const path = trySystemCall(() => realpathSync(root))
  return E.isLeft(path)
    ? undefined
    : cachedPath(cacheDirectories('ceph'), basename(path.right) + DEVELOPMENT_SUFFIX)
}

/** Matches an argument that names one of Ceph's libraries. */
const CEPH_LIBRARY = `(^|[ "/:])(-l|lib)(${CLIENT_LIBRARIES.join('|')}|radosstriper)($|[ "]|\\.so)`

/**
 * The program itself must need all libraries that Ceph's need: Debian's have a RUNPATH, with which they would ignore the program's path,
 * and find the libraries of the machine's own Ceph. Source: ld.so(8). So a library that was linked here names libceph-common, which tells
 * that a program uses Ceph through it. `files` is relative to the script.
 */
const linkerScript = (files: string): string => `#!/bin/sh
lib=$(cd -P -- "\${0%/*}/${files}/${LIBRARY_DIRECTORY}" && pwd) || exit
name=\${0##*/}
if [ "$name" = real-ld ]; then
  name=ld
  for argument; do case $argument in -fuse-ld=*) name=ld.\${argument#*=} ;; esac; done
fi
# The linker that the compiler would have chosen.
linker=$(IFS=:; for directory in $COMPILER_PATH $PATH; do
  [ ! -e "$directory/real-ld" ] && [ ! -d "$directory/../pkgconfig-monclave" ] && [ -x "$directory/$name" ] &&
    echo "$directory/$name" && break
done)
[ -n "$linker" ] || { echo "$name is not installed" >&2; exit 127; }
words=$(for argument; do
  case $argument in @*) xargs printf '%s\\n' <"\${argument#@}" ;; *) printf '%s\\n' "$argument" ;; esac
done)
shared_inputs() {
  printf '%s\\n' "$words" | awk '
    last == "-o" { last = ""; next }
    last == "-L" { directories[$0] } /^-L./ { directories[substr($0, 3)] }
    /^-l:/ { names[substr($0, 4)] } /^-l[^:]/ { names["lib" substr($0, 3) ".so"] }
    /^[^-].*[.]so([.][0-9]+)*$/ && last != "-plugin" { print }
    { last = $0 }
    END { for (directory in directories) for (name in names) print directory "/" name }'
}
printf '%s\\n' "$words" | grep -Eq '${CEPH_LIBRARY}' ||
  shared_inputs | tr '\\n' '\\0' | xargs -0 grep -lsF libceph-common.so -- /dev/null | grep -q . || exec "$linker" "$@"
# A build system may have found the machine's own library.
for argument; do
  shift
  case $argument in
    ${[...CLIENT_LIBRARIES, 'radosstriper'].map((name) => `/*/lib${name}.so`).join(' | ')}) argument=$lib/\${argument##*/} ;;
  esac
  set -- "$@" "$argument"
done
set -- -L"$lib" -L"$lib/ceph" -rpath "$lib/ceph:$lib" "$@" --disable-new-dtags --allow-shlib-undefined
list() { LD_LIBRARY_PATH=$lib/ceph:$lib ldd "$1"; }
for loader in "$lib"/ld-linux*; do
  [ -e "$loader" ] || continue
  list() { "$loader" --inhibit-cache --library-path "$lib/ceph:$lib" --list "$1"; }
  set -- "$@" --dynamic-linker "$loader"
done
# The program gets the symbols of the C library whose headers it has used.
needed=$(for name in ${CLIENT_LIBRARIES.join(' ')}; do list "$lib/lib$name.so"; done | grep -F " => $lib/" |
  awk '$1 ~ /^lib/ && $1 !~ /^libc[.]so/ && !seen[$1]++ { print "-l:" $1 }')
exec "$linker" "$@" --no-as-needed $needed
`

const writeLinker = (directory: string, files: string): void => {
  mkdirSync(directory)
  for (const name of LINKERS) writeFileSync(join(directory, name), linkerScript(files), { mode: 0o755 })
}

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

/** Adds the files of pkg-config to unpacked packages. */
export const writeBuildFiles = (directory: string, version: string): void => {
  mkdirSync(join(directory, 'pkgconfig-monclave'))
  for (const library of CLIENT_LIBRARIES)
    for (const name of [library, `lib${library}`])
      writeFileSync(join(directory, 'pkgconfig-monclave', `${name}.pc`), pkgConfigFile(library, version))
}

const LINK_NAME = 'ceph-dev'
const linkerDirectory = ({ directory }: Located): string => join(directory, 'ceph-linker')

/** Gives the cluster a link to `files`, and a linker. */
export const useDevelopmentFiles = (cluster: Located, files: string | undefined): void => {
  const link = join(cluster.directory, LINK_NAME)
  for (const path of [link, linkerDirectory(cluster)]) rmSync(path, { recursive: true, force: true })
  if (files === undefined) return
  symlinkSync(files, link)
  writeLinker(linkerDirectory(cluster), `../${LINK_NAME}`)
}

/** Go splits its flags at blanks outside of quotes. */
const goFlag = (flag: string): string => (/\s/.test(flag) ? `"${flag}"` : flag)

/** What goes before the inherited value of each variable. Headers and libraries have the paths of the cache, so that builds outlive a temporary cluster. */
export const buildPrefixes = (
  cluster: Located,
): readonly (readonly [name: string, value: string, separator: string])[] => {
  const link = join(cluster.directory, LINK_NAME)
  if (!existsSync(link)) return []
  const at = (name: string): string => join(realpathSync(link), name)
  return [
    ['CPATH', at('usr/include'), delimiter],
    ['LIBRARY_PATH', at(LIBRARY_DIRECTORY), delimiter],
    ['COMPILER_PATH', linkerDirectory(cluster), delimiter],
    ['CMAKE_INCLUDE_PATH', at('usr/include'), delimiter],
    ['CMAKE_LIBRARY_PATH', at(LIBRARY_DIRECTORY), delimiter],
    ['PKG_CONFIG_PATH', at('pkgconfig-monclave'), delimiter],
    // Go's build cache ignores the variables above, and would reuse what it has built for another release.
    ['CGO_CPPFLAGS', goFlag(`-I${at('usr/include')}`), ' '],
    ['CGO_LDFLAGS', goFlag(`-L${at(LIBRARY_DIRECTORY)}`), ' '],
  ]
}
