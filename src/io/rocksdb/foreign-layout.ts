/**
 * Recognizes stores that RocksDB would open with Monclave's options, but not read whole, or not leave readable for Ceph's monitor.
 *
 * RocksDB numbers its files in one sequence. Each opening for writing creates a log, and then an OPTIONS file with the options in use.
 *
 * Differs (refuses): A store in LevelDB's format, or with its write-ahead log in another directory (`wal_dir`), is refused and left unchanged.
 * Source: rocksdb options/options_parser.cc; ceph src/mon/MonitorDBStore.h MonitorDBStore::_open.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { LOG_NAME, numbered, OPTIONS_NAME } from './wal-damage.ts'

const filesOf = (path: string): readonly string[] => (existsSync(path) ? readdirSync(path) : [])

const lastOptionsOf = (path: string): string => {
  const last = numbered(filesOf(path), OPTIONS_NAME).at(-1)
  return last === undefined ? '' : readFileSync(join(path, last.name), 'utf8')
}

/** Whether another program wrote to the store last. Only Monclave chooses this checksum; see rocks-db.ts. Throws system errors. */
export const isForeignStore = (path: string): boolean =>
  /^[ \t]*checksum=(?!kxxHash64$)/m.test(lastOptionsOf(path))

const externalWalDirectory = (path: string): string | undefined => {
  const files = filesOf(path)
  const previousOpening = numbered(files, OPTIONS_NAME).at(-2)?.number ?? 0
  if (numbered(files, LOG_NAME).some(({ number }) => number > previousOpening)) return undefined
  const directory = /^[ \t]*wal_dir=(.+)$/m.exec(lastOptionsOf(path))?.[1]
  if (directory === undefined) return undefined
  // Without the option, RocksDB 6 records the store's own path, which a copy or a container sees under another name.
  const isOwnPath = existsSync(directory)
    ? existsSync(join(directory, 'CURRENT'))
    : basename(directory) === basename(path)
  return isOwnPath ? undefined : directory
}

/** Why the store at `path` must not be opened, with the remedy; undefined if it may. Throws system errors. */
export const whyForeignLayout = (path: string): string | undefined => {
  const backendFile = join(dirname(path), 'kv_backend')
  const isLevelDb = existsSync(backendFile)
    ? readFileSync(backendFile, 'utf8').trim() === 'leveldb'
    : filesOf(path).some((name) => name.endsWith('.ldb'))
  if (isLevelDb && lastOptionsOf(path) === '')
    return "it is in LevelDB's format, and has not been changed: add a new monitor, and then remove this one"
  const directory = externalWalDirectory(path)
  return directory === undefined
    ? undefined
    : `its write-ahead log is in '${directory}', and nothing has been changed: remove wal_dir from mon_rocksdb_options, ` +
        `and move '${directory}'/*.log into '${path}'`
}
