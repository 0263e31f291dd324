/**
 * `min_mon_release` in the data directory: the name of the release that last used the directory. Ceph's ceph-mon reads the file before it
 * opens the store, and refuses a directory that is more than two releases old.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::write_min_mon_release; src/ceph_mon.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import type { MonitorSetup } from '../setup.ts'

const FILE_MODE = 0o600

export const writeRelease = (
  { options, logger }: Pick<MonitorSetup, 'options' | 'logger'>,
  name: string,
): void => {
  const path = join(options.string('mon_data'), 'min_mon_release')
  const before = trySystemCall(() => readFileSync(path, 'utf8'))
  if (E.isRight(before) && before.right === `${name}\n`) return
  const written = trySystemCall(() => writeFileSync(path, `${name}\n`, { mode: FILE_MODE }))
  if (E.isLeft(written)) logger.error(`${path} cannot be written: ${written.left}`)
}
