/** Frees space before the store is opened for writing, so that a monitor's own files cannot keep it from starting. */
import * as E from 'fp-ts/lib/Either.js'
import { join } from 'node:path'
import type { Options } from '#ceph/config/options.ts'
import { orReadError } from '#ceph/store/read-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import { DiskMeter } from '#io/os/disk-usage.ts'
import { type Reclaimed, startBytesOf } from '#service/health/disk.ts'
import { STORE, storedFsid } from '../store/new-store.ts'
import { openKv } from '../store/open-kv.ts'
import { isShort } from './plan.ts'
import { Reclaimer } from './reclaimer.ts'

/** Removes nothing if the store cannot be read: the start then fails and says why, and the backups are needed. */
export const reclaimBeforeStart = async (
  options: Options,
  log: (text: string) => void,
): Promise<Reclaimed | undefined> => {
  const monData = options.string('mon_data')
  const disk = await new DiskMeter(monData).measure()
  if (E.isLeft(disk)) return undefined
  const startBytes = startBytesOf(disk.right.totalBytes, options)
  if (!isShort({ ...disk.right, transientBytes: 0 }, startBytes)) return undefined
  const opened = await openKv(join(monData, STORE), { create: false, readOnly: true })()
  if (E.isLeft(opened)) return undefined
  const kv = opened.right
  const reclaim = async (): Promise<Reclaimed | undefined> => {
    const fsid = storedFsid(StoreView.over(kv.disk))
    if (fsid === undefined) return undefined
    const reclaimer = new Reclaimer({ kv, fsid, log, isBackingUp: () => false, onChange: () => undefined })
    await reclaimer.check(options, true)
    return reclaimer.reclaimed
  }
  return orReadError(reclaim, () => undefined).finally(() => kv.close())
}
