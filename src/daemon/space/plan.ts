/**
 * Decides which of a monitor's own files must go, so that its store can be rewritten.
 *
 * Backups are hard links, which keep the input of compactions: they take their space only afterwards, and up to the size of the store.
 * Old files therefore leave room for two rewrites. The newest file of each kind leaves room for one, and the newest backup goes last.
 *
 * With a store of 1 GB, old files go below about 2 GB of free space, and the newest ones below about 1 GB.
 */
import { STORE_LIMITS } from '#io/rocksdb/limit.ts'
import type { OwnFileKind } from '#service/health/disk.ts'

/** The largest part of a disk that is kept free for new writes. */
const MARGIN_SHARE_MAX = 1 / 16
/** The newest file of a kind stays if its removal would free less, as with a backup that still shares its table files with the store. */
const FREED_BYTES_MIN = 1 << 20

export interface Space {
  readonly totalBytes: number
  readonly availableBytes: number
  /** The store's live table files, and its logs. */
  readonly storeBytes: number
  /** Its other table files: the output of a running compaction, which is a part of the rewrite, and input that awaits its deletion. */
  readonly transientBytes: number
}

export interface Inode {
  readonly number: bigint
  readonly links: number
  readonly bytes: number
}

/** A file, or a directory that is removed as a whole. */
export interface OwnFile {
  readonly kind: OwnFileKind
  readonly madeMs: number
  readonly isNewest: boolean
  readonly inodes: readonly Inode[]
}

export interface Limits {
  /** The free space that a monitor needs to start. */
  readonly startBytes: number
  readonly isStarting: boolean
}

const marginOf = ({ totalBytes }: Space): number =>
  Math.min(STORE_LIMITS.memtableBytes, Math.floor(totalBytes * MARGIN_SHARE_MAX))

/** The free space for one rewrite of the store, and for the writes that arrive meanwhile. */
export const rewriteBytes = (space: Space): number => space.storeBytes + marginOf(space)

export const roomOf = (space: Space): number => space.availableBytes + space.transientBytes

export const isShort = (space: Space, startBytes: number): boolean =>
  roomOf(space) < 2 * rewriteBytes(space) || space.availableBytes < startBytes

const rankOf = ({ isNewest, kind }: OwnFile): number => (!isNewest ? 0 : kind === 'backup' ? 2 : 1)

/** Sorts the files for removal, and adds what each frees after those before it. A hard-linked file is freed with its last link. */
const inOrderOfRemoval = <F extends OwnFile>(files: readonly F[]) => {
  const removedLinks = new Map<bigint, number>()
  return files
    .toSorted((a, b) => rankOf(a) - rankOf(b) || a.madeMs - b.madeMs)
    .map((file) => {
      let bytes = 0
      for (const inode of file.inodes) {
        const links = (removedLinks.get(inode.number) ?? 0) + 1
        removedLinks.set(inode.number, links)
        if (links === inode.links) bytes += inode.bytes
      }
      return { file, bytes }
    })
    .filter(({ file, bytes }) => !file.isNewest || bytes >= FREED_BYTES_MIN)
}

/**
 * Returns the files to remove, in order, with the bytes that each frees.
 *
 * `startBytes` is a percentage of the disk, which may be far more than the store needs. So files go for its sake only if that reaches it,
 * and the newest ones only if the monitor is starting.
 */
export const planRemovals = <F extends OwnFile>(
  space: Space,
  files: readonly F[],
  { startBytes, isStarting }: Limits,
): readonly { readonly file: F; readonly bytes: number }[] => {
  const ordered = inOrderOfRemoval(files)
  const mayGoForStart = ({ isNewest }: OwnFile): boolean => isStarting || !isNewest
  const bytesForStart = ordered.reduce((sum, { file, bytes }) => sum + (mayGoForStart(file) ? bytes : 0), 0)
  const isStartReachable = space.availableBytes + bytesForStart >= startBytes
  let freedBytes = 0
  return ordered.filter(({ file, bytes }) => {
    const mustGo =
      roomOf(space) + freedBytes < (file.isNewest ? 1 : 2) * rewriteBytes(space) ||
      (isStartReachable && mayGoForStart(file) && space.availableBytes + freedBytes < startBytes)
    if (mustGo) freedBytes += bytes
    return mustGo
  })
}
