/** Atomic replacement of a small file. */
import { renameSync, type WriteFileOptions, writeFileSync } from 'node:fs'

/** Writes `PATH.new` and renames it to `path`, so that a reader never sees a partial file. Throws system errors. */
export const replaceFileSync = (path: string, text: string, options: WriteFileOptions = {}): void => {
  const temporaryPath = `${path}.new`
  writeFileSync(temporaryPath, text, options)
  renameSync(temporaryPath, path)
}
