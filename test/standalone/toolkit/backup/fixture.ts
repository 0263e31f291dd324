/**
 * A backup and a vault that release e9d1515 created from a cluster with the one monitor a. The backup has the key and the pool `early`
 * and the config-key `kept`; the vault also has the key and the pool `late`. osd.0 was created and never started.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export const OLD_FSID = '146a80e6-3b5f-4332-a086-4b846627b31b'
export const OLD_PORT = 31_400

/** Into a new directory, with `backups`, `vault` and `vault.key`. */
export const unpackOld = (): { readonly root: string; readonly backup: string } => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'restore-')))
  execFileSync('tar', [
    '-xzf',
    join(import.meta.dirname, '../../../fixture/backup/e9d1515.tar.gz'),
    '-C',
    root,
  ])
  return { root, backup: join(root, 'backups', readdirSync(join(root, 'backups')).join()) }
}
