/** The files of the project, for tests that read the source. */
import { execFileSync } from 'node:child_process'

const filesOf = (...args: readonly string[]): readonly string[] =>
  execFileSync('git', ['ls-files', '-z', ...args], { maxBuffer: 64 << 20 })
    .toString()
    .split('\0')
    .filter((path) => path !== '')

/** The files that git would commit: tracked or new, not ignored, not deleted. */
export const projectFiles = (): readonly string[] => {
  const deleted = new Set(filesOf('--deleted'))
  return filesOf('--cached', '--others', '--exclude-standard', '--deduplicate').filter(
    (path) => !deleted.has(path),
  )
}
