/** The one way to write an import between two files of the project. Paths are relative to its root. */
import { dirname, join, relative } from 'node:path'

/** The directories that `imports` in package.json names besides src/. */
const NAMED = /^(?:conformance|spec|test|tools)\//

export const importedPath = (importer: string, specifier: string): string =>
  specifier.startsWith('#')
    ? join(NAMED.test(specifier.slice(1)) ? '' : 'src', specifier.slice(1))
    : join(dirname(importer), specifier)

/** One of the eight folders of src/, or a directory beside src/. */
const folderOf = (path: string): string | undefined => /^(?:src\/)?[^/]+/.exec(path)?.[0]

export const relativeSpecifier = (importer: string, imported: string): string =>
  relative(dirname(importer), imported).replace(/^(?!\.\.\/)/, './')

/** An import is relative if it stays in its folder and climbs one level at most. */
export const specifierOf = (importer: string, imported: string): string => {
  const specifier = relativeSpecifier(importer, imported)
  const isNear = folderOf(importer) === folderOf(imported) && !specifier.startsWith('../../')
  const hasName = imported.startsWith('src/') || NAMED.test(imported)
  return isNear || !hasName ? specifier : `#${imported.replace(/^src\//, '')}`
}
