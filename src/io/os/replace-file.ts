/**
 * Atomic replacement of a file: a reader sees the old content or the whole new one. A symbolic link is followed, and an existing file keeps
 * its owner. Both functions throw system errors.
 *
 * The content is written in `tmpfileCreated`, because write-file-atomic 8 ignores a short write, and would install half a file on a full disk.
 */
import { promises as fs, writeFileSync } from 'node:fs'
import writeFileAtomic from 'write-file-atomic'

interface ReplaceOptions {
  /** By default, an existing file keeps its mode. */
  readonly mode?: number | undefined
  /** Whether to fsync the new content before the rename. */
  readonly flush?: boolean
}

export const replaceFileSync = (
  path: string,
  content: string | Uint8Array,
  { mode, flush = false }: ReplaceOptions = {},
): void =>
  writeFileAtomic.sync(path, '', {
    mode,
    fsync: flush,
    tmpfileCreated: (temporary) => writeFileSync(temporary, content),
  })

/** For a running monitor, which must not wait for a disk. */
export const replaceFile = (
  path: string,
  content: string | Uint8Array,
  { mode, flush = false }: ReplaceOptions = {},
): Promise<void> =>
  writeFileAtomic(path, '', {
    mode,
    fsync: flush,
    // eslint-disable-next-line @typescript-eslint/no-misused-promises -- the library awaits the result, although its types do not say so
    tmpfileCreated: (temporary) => fs.writeFile(temporary, content),
  })
