/** Names the commit that dist/ is built from, for src/io/version.ts. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'

const OUT = 'dist/commit'
/** `git archive` writes the commit into this file: see .gitattributes. */
const ARCHIVED = 'tools/build/archived-commit'
const HASH = /^[0-9a-f]{7,64}$/
const DIGITS = 12

/** Empty when git fails. Without its options, git would answer for a project whose checkout contains this directory. */
const git = (...args) => {
  const all = ['--git-dir=.git', '--work-tree=.', '--no-optional-locks', ...args]
  const { status, stdout } = spawnSync('git', all, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : ''
}

const commit = () => {
  const named = process.env.MONCLAVE_COMMIT ?? ''
  if (HASH.test(named)) return named.slice(0, DIGITS)
  if (named !== '') {
    process.stderr.write(`MONCLAVE_COMMIT is '${named}': set it to what \`git rev-parse HEAD\` prints\n`)
    process.exit(1)
  }
  const head = git('rev-parse', '--verify', 'HEAD')
  if (head !== '')
    return `${head.slice(0, DIGITS)}${git('status', '--porcelain', '--untracked-files=no') === '' ? '' : '.modified'}`
  const archived = readFileSync(ARCHIVED, 'utf8').trim()
  return HASH.test(archived) ? archived.slice(0, DIGITS) : 'unknown'
}

export const writeCommit = () => {
  const text = `${commit()}\n`
  // Programs may be starting, and would read an empty file.
  if (!existsSync(OUT) || readFileSync(OUT, 'utf8') !== text) writeFileSync(OUT, text)
}
