/**
 * Completes the package: compiles the programs and the types, unless they are newer than everything that they are made of.
 * npm runs this script when the package is packed or installed from git; the latter runs it twice.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { copyPackedFiles } from '../package/pack.mjs'
import { writeCommit } from './commit.mjs'

/** What a result is made of, the script that makes it, and the file that tells when it was made. */
const PROGRAMS = {
  script: 'tools/build/build.mjs',
  stamp: 'dist/.built',
  sources: ['conformance', 'spec', 'tsconfig.json'],
}
const TYPES = {
  script: 'tools/build/build-types.mjs',
  stamp: 'dist/types/.built',
  sources: ['tools/build/tsconfig.types.json'],
}
const COMMON = ['src', 'package.json', 'package-lock.json']

// Directories are left out: programs that run in them, such as the model checker, add and remove files of their own.
const filesIn = (path) =>
  statSync(path).isDirectory()
    ? readdirSync(path, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile() && /\.(ts|json|html|css|tla|md)$/.test(entry.name))
        .map((entry) => join(entry.parentPath, entry.name))
    : [path]

const isMade = ({ script, stamp, sources }) => {
  if (!existsSync(stamp)) return false
  const made = statSync(stamp).mtimeMs
  return [script, ...sources, ...COMMON].flatMap(filesIn).every((file) => statSync(file).mtimeMs <= made)
}

if (!existsSync('node_modules/esbuild') || !existsSync('node_modules/typescript')) {
  process.stderr.write('the compilers are not installed: run `npm ci` first\n')
  process.exit(1)
}
// The programs first: their script empties dist/, which also has the types.
for (const part of [PROGRAMS, TYPES])
  if (!isMade(part)) {
    execFileSync(process.execPath, [part.script], { stdio: 'inherit' })
    writeFileSync(part.stamp, '')
  }
// For an install from git, npm makes a temporary clone in its cache. The pages of a user's checkout must stay as they are.
const { npm_config_cache: cache } = process.env
const isTemporaryClone =
  cache !== undefined && existsSync(cache) && process.cwd().startsWith(join(realpathSync(cache), '_cacache/'))
if (isTemporaryClone) copyPackedFiles('.')
// A commit changes no file, so the programs of a checkout may be older than it.
else writeCommit()
