/** `run_dir`, the default place of the admin socket. Source: ceph src/global/global_init.cc global_init. */
import * as E from 'fp-ts/lib/Either.js'
import { chmodSync, existsSync, mkdirSync } from 'node:fs'
import { trySystemCall } from './system-error.ts'

/** Other daemons of the machine share the directory, so the monitor's umask does not apply. */
const MODE = 0o755

/** Creates the directory, but not its parents, unless it exists. Returns a warning if that fails. */
export const createRunDirectory = (path: string): string | undefined => {
  if (path === '') return undefined
  const created = trySystemCall(() => {
    mkdirSync(path)
    chmodSync(path, MODE)
  })
  return E.isLeft(created) && !existsSync(path)
    ? `warning: unable to create ${path}: ${created.left}`
    : undefined
}
