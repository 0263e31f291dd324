/** Makes the creation or renaming of a directory's files durable. */
import { closeSync, fsyncSync, openSync } from 'node:fs'

/** Throws system errors. */
export const syncDirectory = (directory: string): void => {
  const descriptor = openSync(directory, 'r')
  fsyncSync(descriptor)
  closeSync(descriptor)
}
