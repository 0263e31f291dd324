/**
 * The first start on a store that one of Ceph's programs wrote last. Opening a store for writing already rewrites its log and manifest, so
 * it is first read from end to end in read-only mode. A store that is refused is then exactly as Ceph's monitor left it.
 *
 * Differs (refuses): A monitor does not take over a store of Ceph's that has an unreadable block. Ceph's monitor runs until it reads the block.
 */
import * as E from 'fp-ts/lib/Either.js'
import { join } from 'node:path'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { isKnownProfile } from '#ceph/auth/cap/mon-cap-profile.ts'
import { capsText } from '#ceph/auth/entity-auth.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { Disk } from '#ceph/store/disk.ts'
import { orReadError } from '#ceph/store/read-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { isForeignStore } from '#io/rocksdb/foreign-layout.ts'
import { authService, updateFromPaxos } from '#service/auth/service.ts'
import type { Logger } from '../log/logger.ts'
import { STORE } from '../store/new-store.ts'
import { openKv } from '../store/open-kv.ts'
import { problem, type StartProblem } from './check-directory.ts'
import { checkStore, openProblem } from './open-monitor.ts'

const KEYS_PER_LOG_LINE = 20_000

const readAll = async (disk: Disk, logger: Logger): Promise<undefined> => {
  const entries = disk.entries('')[Symbol.iterator]()
  for (let count = 1; entries.next().done !== true; count++) {
    if (count % KEYS_PER_LOG_LINE !== 0) continue
    logger.log('mon', 0, `checking the store before taking it over: ${count} keys read`)
    await logger.flush()
  }
}

/** A line for each profile of the stored keys that grants nothing here. A newer point release of Ceph may have added it. */
export const unknownProfileLines = (store: StoreView): readonly string[] => {
  const users = new Map<string, Set<string>>()
  for (const { name, auth } of updateFromPaxos({ store }, authService.initial).keys.secrets.values()) {
    const bytes = auth.caps.get('mon')
    const cap = parseMonCap((bytes && capsText(bytes)) ?? '')
    for (const { profile } of E.isRight(cap) ? cap.right.grants : [])
      if (profile !== undefined && !isKnownProfile(profile))
        users.getOrInsert(profile, new Set()).add(printEntityName(name))
  }
  return [...users].map(
    ([profile, names]) =>
      `WARNING: the monitor profile '${profile}' is unknown, and grants nothing to ${[...names].join(', ')};` +
      ' if these keys need it, spell its grants out with `ceph auth caps`, or go back to ceph-mon',
  )
}

const checkForeignStore = async (disk: Disk, logger: Logger): Promise<StartProblem | undefined> => {
  const store = StoreView.over(disk)
  const refusal = checkStore(store)
  if (refusal !== undefined) return refusal
  await readAll(disk, logger)
  for (const line of unknownProfileLines(store)) logger.error(line)
  return undefined
}

/** Returns why the monitor must not take over the store of the data directory; undefined if it may, or has done so before. */
export const checkTakeover = async (directory: string, logger: Logger): Promise<StartProblem | undefined> => {
  const path = join(directory, STORE)
  // If the files cannot be listed, opening the store fails too, and reports that.
  if (!E.getOrElse(() => false)(trySystemCall(() => isForeignStore(path)))) return undefined
  const kv = await openKv(path, { create: false, readOnly: true })()
  if (E.isLeft(kv)) return openProblem(kv.left, directory)
  const { disk, close } = kv.right
  return orReadError(
    () => checkForeignStore(disk, logger),
    ({ message }) => ({
      ...problem(`${message}\nthe store has not been changed: recreate this monitor, or restore a backup`),
      isCrash: true,
    }),
  ).finally(() => close())
}
