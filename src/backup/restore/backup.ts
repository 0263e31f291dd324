/** Finds a backup, checks that it is whole, and reads what is in it. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { KeyServerData } from '../../auth/key-server-data.ts'
import type { FsMap } from '../../map/fs-map/fs-map.ts'
import type { MonMap } from '../../map/mon-map/mon-map.ts'
import type { OsdMap } from '../../map/osd-map/osd-map.ts'
import { loadMonmap } from '../../monitor/start.ts'
import { MANIFEST, type Manifest } from '../make/back-up.ts'
import { backupsOf } from '../make/keep.ts'
import { openKv } from '../../node/open-kv.ts'
import { systemError } from '../../node/os/system-error.ts'
import { updateFromPaxos as readAuth } from '../../service/auth/service.ts'
import { INITIAL_AUTH_STATE } from '../../service/auth/state.ts'
import { readFsMap } from '../../service/mdsmap/read-fs-map.ts'
import { updateFromPaxos as readOsdmap } from '../../service/osdmap/refresh.ts'
import { INITIAL_OSDMAP_STATE } from '../../service/osdmap/state.ts'
import { describeStoreError } from '../../store/kv.ts'
import { StoreView } from '../../store/view.ts'
import { STORE } from '../../cli/mkfs.ts'

export interface Contents {
  readonly monmap: MonMap
  readonly osdmap: OsdMap
  readonly fsMap: FsMap | undefined
  readonly keys: KeyServerData
  readonly maxGlobalId: bigint
}

/** `from` itself if it is a data folder, else the newest backup of `monitor` in it. Errors: a sentence. */
export const findBackup = (from: string, monitor: string): E.Either<string, string> => {
  if (existsSync(join(from, STORE))) return E.right(from)
  const names = systemError(() => readdirSync(from))
  if (E.isLeft(names)) return E.left(`${from}: ${names.left}`)
  if (names.right.some((name) => name.endsWith('.age')))
    return E.left(`${from} is a vault: name its private key with --key FILE`)
  const [newest] = backupsOf(monitor, names.right)
  return newest === undefined
    ? E.left(`${from} has no backup of mon.${monitor}; it has: ${names.right.sort().join(' ') || 'nothing'}`)
    : E.right(join(from, newest.name))
}

/** When a backup was made, in ms since 1970; that of a copied data folder is the last change of its store. */
export const madeMsOf = (path: string): number => {
  const manifest = manifestOf(path)
  return manifest === undefined ? statSync(join(path, STORE)).mtimeMs : Date.parse(manifest.made)
}

const manifestOf = (path: string): Manifest | undefined => {
  const file = join(path, MANIFEST)
  // back-up.ts wrote it, as the last file of the backup.
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : undefined
}

/** Reads every byte of the store: RocksDB checks the sums of its blocks. Errors: what is wrong. */
export const readBackup = async (path: string): Promise<E.Either<string, Contents>> => {
  const changed = Object.entries(manifestOf(path)?.files ?? {}).find(
    ([name, bytes]) => !existsSync(join(path, name)) || statSync(join(path, name)).size !== bytes,
  )
  if (changed !== undefined)
    return E.left(`${join(path, changed[0])} is missing or does not have its ${changed[1]} bytes`)
  const kv = await openKv(join(path, STORE), { create: false, readOnly: true })()
  if (E.isLeft(kv)) return E.left(describeStoreError(kv.left))
  const contents = E.tryCatch(() => {
    for (const { value } of kv.right.disk.entries('')) value()
    return contentsOf(StoreView.over(kv.right.disk))
  }, E.toError)
  await kv.right.close()
  return pipe(
    contents,
    E.mapLeft(({ message }) => message),
    E.flatten,
    E.mapLeft((why) => `${path} is damaged: ${why}`),
  )
}

export const contentsOf = (store: StoreView): E.Either<string, Contents> =>
  E.map((monmap: MonMap): Contents => {
    const { keys, maxGlobalId } = readAuth({ store }, INITIAL_AUTH_STATE)
    const fsMap = store.get('mdsmap', store.u64('mdsmap', 'last_committed').toString())
    return {
      monmap,
      osdmap: readOsdmap({ store }, INITIAL_OSDMAP_STATE).map,
      fsMap: fsMap === undefined ? undefined : E.getOrElseW(() => undefined)(readFsMap(fsMap)),
      keys,
      maxGlobalId,
    }
  })(loadMonmap(store))
