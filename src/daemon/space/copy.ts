/**
 * A backup on the store's file system consists of hard links, unless the two directories are on different mounts of it, as with a volume
 * of a container. It is then a copy, which takes its space at once. Source: link(2), EXDEV.
 */
import { promises as fs } from 'node:fs'
import { join } from 'node:path'
import { printBytes } from '#base/si-units.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { STORE } from '../store/new-store.ts'
import { measureSpace } from './measure.ts'
import { rewriteBytes } from './plan.ts'

const canLink = async (file: string, directory: string): Promise<boolean> => {
  const link = join(directory, 'link')
  const isLinked = await fs.link(file, link).then(
    () => true,
    () => false,
  )
  if (isLinked) await fs.rm(link)
  return isLinked
}

/**
 * Returns why a copy of the store in the empty directory `target` would take space that the store needs; undefined if it would not.
 * `backupBytes` is the size of the earlier backups, which can go once the copy is complete.
 */
export const whyNoRoomForCopy = async (
  monData: string,
  kv: Kv,
  target: string,
  backupBytes: number,
): Promise<string | undefined> => {
  if ((await fs.stat(target)).dev !== (await fs.stat(monData)).dev) return undefined
  const space = await measureSpace(monData, kv)
  if (space === undefined) return undefined
  const neededBytes = rewriteBytes(space) + Math.max(0, space.storeBytes - backupBytes)
  if (space.availableBytes >= neededBytes || (await canLink(join(monData, STORE, 'CURRENT'), target)))
    return undefined
  const [needed, available] = [neededBytes, space.availableBytes].map((bytes) => printBytes(BigInt(bytes)))
  return `a copy of the store on its own disk needs ${needed} of free space, and there are ${available}: set mon_backup_path to another disk`
}
