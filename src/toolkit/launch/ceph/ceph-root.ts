/**
 * Runs the programs of another root file system without privileges: through that root's own dynamic loader, with its libraries, its
 * plugins and its Python. A mount namespace would need root, or user namespaces, which containers and Ubuntu forbid by default.
 */
import * as E from 'fp-ts/lib/Either.js'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import which from 'which'
import { shellQuote } from '#base/shell-quote.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { toolsDirectory } from '../environment.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { runForOutput } from '../process/child-process.ts'
import { developmentFilesOf, useDevelopmentFiles } from './development-files.ts'

/** A command line, and the changes to its environment; an undefined value removes the variable. */
interface Invocation {
  readonly command: readonly string[]
  readonly variables: Readonly<Record<string, string | undefined>>
}

const PROGRAM_DIRECTORIES = ['usr/local/bin', 'usr/bin', 'usr/sbin']
const LOADS_PLUGINS =
  /^(?:ceph-(?:mon|osd|mgr|mds|(?:erasure-code|objectstore|bluestore|kvstore)-tool)|radosgw(?:-admin|-object-expirer)?)$/
/** Ceph's programs, except the monitor, which is this package's. */
const TOOL = /^(?!ceph-mon$)(?:ceph|rados|rbd|(?:crush|monmap|osdmap)tool$)/
const FIRST_LINE_BYTES = 64

const namesIn = (directory: string): readonly string[] =>
  E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync(directory)))

const existing = (directories: readonly string[], name: string): readonly string[] =>
  directories.map((directory) => join(directory, name)).filter((path) => existsSync(path))

/** The directories of shared libraries, in Debian's layout and in Fedora's. */
const libraryDirectories = (root: string): readonly string[] => {
  const triplet = `${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
  const names = ['usr/local/lib', `usr/lib/${triplet}`, `lib/${triplet}`, 'usr/lib64', 'usr/lib']
  return names.flatMap((name) => existing([root], name))
}

export const programInRoot = (root: string, program: string): string | undefined =>
  PROGRAM_DIRECTORIES.flatMap((name) => existing([join(root, name)], program))[0]

/** The `#!` line of a script; undefined for a binary. */
const interpreterOf = (path: string): string | undefined => {
  const bytes = Buffer.alloc(FIRST_LINE_BYTES)
  trySystemCall(() => {
    const fd = openSync(path, 'r')
    readSync(fd, bytes)
    closeSync(fd)
  })
  return /^#!.*/.exec(bytes.toString('latin1'))?.[0]
}

/** The options whose defaults are absolute paths of the machine on which Ceph is installed. */
const pluginOptions = (root: string, libraries: readonly string[]): readonly string[] =>
  Object.entries({
    'plugin-dir': existing(libraries, 'ceph/erasure-code/..'),
    'erasure-code-dir': existing(libraries, 'ceph/erasure-code'),
    'osd-class-dir': existing(libraries, 'rados-classes'),
    'mgr-module-path': existing([join(root, 'usr/local'), join(root, 'usr')], 'share/ceph/mgr'),
  }).flatMap(([name, [path]]) => (path === undefined ? [] : [`--default-${name}=${path}`]))

/** The command line of a root's dynamic loader; undefined if it has none. */
const loaderOf = (libraries: readonly string[]): readonly string[] | undefined => {
  const [loader] = existing(
    libraries,
    process.arch === 'arm64' ? 'ld-linux-aarch64.so.1' : 'ld-linux-x86-64.so.2',
  )
  // An option instead of LD_LIBRARY_PATH, which the machine's own programs would inherit from a daemon.
  const libraryPath = [...existing(libraries, 'ceph'), ...libraries].join(':')
  return loader === undefined ? undefined : [loader, '--inhibit-cache', '--library-path', libraryPath]
}

/** The paths of the root's object classes, and of its plugins for compression, encryption, erasure codes and devices. */
export const pluginsOf = (root: string): readonly string[] => {
  const libraries = libraryDirectories(root)
  const pathsIn = (directory: string): readonly string[] =>
    namesIn(directory).map((name) => join(directory, name))
  const directories = [
    ...existing(libraries, 'ceph').flatMap(pathsIn),
    ...existing(libraries, 'rados-classes'),
  ]
  const plugins = directories.flatMap(pathsIn).filter((path) => path.endsWith('.so') && existsSync(path))
  return [...new Set(plugins.map((path) => realpathSync(path)))]
}

/** The loader's message about each plugin that lacks a library. A daemon would only log it, and work without the plugin. */
export const pluginProblems = async (root: string): Promise<readonly string[]> => {
  const loader = loaderOf(libraryDirectories(root))
  if (loader === undefined) return []
  const results = await Promise.all(pluginsOf(root).map((path) => runForOutput([...loader, '--list', path])))
  return results.filter(E.isLeft).map(({ left }) => left)
}

/** This package's `ceph-mon` is a script, which npm puts first in PATH. Without Ceph's, the result is a program that fails. */
const installedPath = (program: string): string =>
  program === 'ceph-mon'
    ? (which.sync(program, { all: true, nothrow: true })?.find((path) => interpreterOf(path) === undefined) ??
      'false')
    : program

/** How to run a command line with the program of `root`; without a root, with the one in PATH. */
export const invocationOf = (root: string | undefined, commandLine: readonly string[]): Invocation => {
  const [program = '', ...args] = commandLine
  if (root === undefined) return { command: [installedPath(program), ...args], variables: {} }
  const path = programInRoot(root, program) ?? join(root, 'usr/bin', program)
  const libraries = libraryDirectories(root)
  const loader = loaderOf(libraries)
  const interpreter = interpreterOf(path)
  const isPython = interpreter?.includes('python') === true
  if (loader === undefined || (interpreter !== undefined && !isPython))
    return { command: [path, ...args], variables: {} }
  return {
    command: [
      ...loader,
      ...(isPython ? [join(root, 'usr/bin/python3')] : []),
      ...[path, ...args],
      ...(LOADS_PLUGINS.test(program) ? pluginOptions(root, libraries) : []),
    ],
    variables: {
      PYTHONHOME: join(root, 'usr'),
      PYTHONNOUSERSITE: '1',
      PYTHONPATH: undefined,
      OPENSSL_MODULES: existing(libraries, 'ossl-modules')[0],
      CEPH_LIB: undefined,
    },
  }
}

const toolScript = (root: string, tool: string): string => {
  const { command, variables } = invocationOf(root, [tool])
  const lines = Object.entries(variables).map(([name, value]) =>
    value === undefined ? `unset ${name}` : `export ${name}=${shellQuote(value)}`,
  )
  return ['#!/bin/sh', ...lines, `exec ${command.map(shellQuote).join(' ')} "$@"\n`].join('\n')
}

/** The name of a root's Python among the tools. It is not `python3`, which stays the user's own. */
export const PYTHON = 'ceph-python'

/**
 * Offers the Python of `root`, with Ceph's bindings, as a virtual environment. PYTHONHOME would break the user's own Python in child
 * processes. The script passes its own path as argv[0], so that `sys.executable` can be run. The base installation has the same script, for
 * the user's own virtual environments. Source: PEP 405; ld.so(8).
 */
const writePython = (cluster: ClusterFiles, root: string): void => {
  const [python, loader] = [join(root, 'usr/bin/python3'), loaderOf(libraryDirectories(root))]
  if (loader === undefined || !existsSync(python)) return
  const environment = join(cluster.directory, PYTHON)
  const program = join(environment, 'bin', PYTHON)
  mkdirSync(dirname(program), { recursive: true })
  const base = join(environment, 'base')
  rmSync(base, { recursive: true, force: true })
  mkdirSync(join(base, 'bin'), { recursive: true })
  for (const name of namesIn(join(root, 'usr')))
    if (name !== 'bin') symlinkSync(join(root, 'usr', name), join(base, name))
  writeFileSync(
    join(environment, 'pyvenv.cfg'),
    `home = ${join(base, 'bin')}\ninclude-system-site-packages = true\n`,
  )
  const writeScript = (path: string, argv0: string): void => {
    const command = `${loader.map(shellQuote).join(' ')} --argv0 ${argv0} ${shellQuote(python)}`
    writeFileSync(path, `#!/bin/sh\nunset PYTHONHOME\nexec ${command} "$@"\n`, { mode: 0o755 })
  }
  for (const path of [program, join(toolsDirectory(cluster), PYTHON)]) writeScript(path, shellQuote(program))
  writeScript(join(base, 'bin/python3'), '"$0"')
}

/**
 * Writes a script for each of Ceph's tools in `root` to the cluster's directory, for PATH, and what builds against the root's development files;
 * without a root, none. Errors: a message for the user.
 */
export const writeTools = (cluster: ClusterFiles, root: string | undefined): E.Either<string, void> => {
  const directory = toolsDirectory(cluster)
  return E.mapLeft((why: string) => `${directory}: ${why}`)(
    trySystemCall(() => {
      rmSync(directory, { recursive: true, force: true })
      useDevelopmentFiles(cluster, root === undefined ? undefined : developmentFilesOf(root))
      if (root === undefined) return
      mkdirSync(directory)
      writePython(cluster, root)
      for (const tool of PROGRAM_DIRECTORIES.flatMap((name) => namesIn(join(root, name))))
        if (TOOL.test(tool)) writeFileSync(join(directory, tool), toolScript(root, tool), { mode: 0o755 })
    }),
  )
}
