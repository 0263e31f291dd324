/**
 * Extracts a backup of a Ceph 21 monitor, written by RocksDB's backup engine, as a data directory. Besides RocksDB's own files, such a
 * backup contains the monitors' key, in the file `keyring.N`.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DIRECTORY_MODE } from '#daemon/backup/files.ts'
import { MANIFEST, type Manifest } from '#daemon/backup/manifest.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { extractNewestBackup } from '#io/rocksdb/backup-engine.ts'

export const isEngineBackup = (directory: string): boolean =>
  ['meta', 'private'].every((name) => existsSync(join(directory, name)))

/** Extracts the newest backup in `backupDirectory` to the directory `path`, and returns that path. Fails with a message for the user. */
export const extractBackup = (backupDirectory: string, path: string): TE.TaskEither<string, string> =>
  pipe(
    TE.fromEither(
      trySystemCall(() => {
        rmSync(path, { recursive: true, force: true })
        mkdirSync(path, { mode: DIRECTORY_MODE })
      }),
    ),
    TE.flatMap(() =>
      pipe(
        rocksdbLibrary,
        TE.flatMap((library) => extractNewestBackup(library, backupDirectory, join(path, STORE))),
        TE.mapLeft(({ message }) => message),
      ),
    ),
    TE.flatMapEither(({ id, madeMs }) => {
      // The engine skips a backup whose metadata it cannot load, so a metadata file with a higher id means a damaged backup.
      // Source: rocksdb utilities/backup/backup_engine.cc Initialize.
      const damagedId = readdirSync(join(backupDirectory, 'meta')).find((name) => Number(name) > id)
      if (damagedId !== undefined)
        return E.left(
          `backup ${damagedId} is damaged: to restore the previous backup, move meta/${damagedId} away`,
        )
      const keyring = join(backupDirectory, `keyring.${id}`)
      // Ceph reports a backup as successful even without the keyring, so the file may be missing.
      if (!existsSync(keyring)) return E.left(`${keyring} is missing: put the monitors' keyring there`)
      const manifest: Manifest = { monitor: '', fsid: '', made: new Date(madeMs).toISOString(), files: {} }
      return trySystemCall(() => {
        copyFileSync(keyring, join(path, 'keyring'))
        writeFileSync(join(path, 'kv_backend'), 'rocksdb\n')
        writeFileSync(join(path, MANIFEST), JSON.stringify(manifest))
        return path
      })
    }),
    TE.mapLeft((why) => `${backupDirectory}: ${why}`),
  )
