/**
 * Tells a damaged write-ahead log from one that a power failure has torn. RocksDB treats both alike: it keeps the writes before the
 * first bad record and deletes the rest. So the log is read before RocksDB opens the store.
 *
 * A power failure affects only what follows the last completed fsync. It cuts the log short, or leaves sectors unwritten. Damage that
 * looks the same cannot be detected here.
 *
 * Grammar: blocks of 32 KiB with records { u32 masked crc32c of type and payload, u16 length, u8 type, payload }. A write that does
 *          not fit into its block is split into several records. Less than a header at the end of a block is padding.
 * Source: rocksdb db/log_format.h, db/log_writer.h, util/crc32c.h; WALRecoveryMode::kPointInTimeRecovery.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'

const BLOCK_BYTES = 32 << 10
const HEADER_BYTES = 7
const [LENGTH_AT, TYPE_AT] = [4, 6]
const TYPE = { full: 1, first: 2, last: 4 }
const LOG_NUMBER_BYTES = 4
const SECTOR_BYTES = 512
const CRC_MASK_DELTA = 0xa282_ead8
const CRC_POLYNOMIAL = 0x82f6_3b78

/**
 * The first write after a completed fsync begins with this note, which says that all before it was on disk. It is RocksDB's "log data": it
 * is only in the log, and every reader of the store ignores it.
 */
export const SYNC_NOTE = Buffer.from('synced')
/** Before the note are the batch's sequence number and count, and the note's type and length. Source: rocksdb db/write_batch.cc. */
const NOTE_AT = HEADER_BYTES + 12
const LOG_DATA_TYPE = 3
const ENCODED_NOTE = Buffer.from([LOG_DATA_TYPE, SYNC_NOTE.length, ...SYNC_NOTE])

/** A record with its header, and whatever follows it in its block. */
const restOfBlock = (log: Buffer, at: number): Buffer =>
  log.subarray(at, at - (at % BLOCK_BYTES) + BLOCK_BYTES)

const sizeOf = (record: Buffer): number => HEADER_BYTES + record.readUInt16LE(LENGTH_AT)

/** The difference between the stored and the computed checksum; undefined if the record is incomplete. */
const syndromeOf = (record: Buffer): number | undefined => {
  if (record.length < HEADER_BYTES || sizeOf(record) > record.length) return undefined
  const rotated = record.readUInt32LE() - CRC_MASK_DELTA
  return ((rotated >>> 17) | (rotated << 15)) ^ ~crc32c(CRC_SEED, record.subarray(TYPE_AT, sizeOf(record)))
}

const isKnownType = (type = 0): boolean => type >= TYPE.full && type <= TYPE.last

const isZero = (bytes: Buffer): boolean => bytes.every((byte) => byte === 0)

/** The offset of the first bad record; undefined if there is none. */
const firstBadOffset = (log: Buffer): number | undefined => {
  for (let at = 0; at < log.length;) {
    const record = restOfBlock(log, at)
    if (BLOCK_BYTES - (at % BLOCK_BYTES) < HEADER_BYTES) at += record.length
    else if (syndromeOf(record) === 0) at += sizeOf(record)
    else return at
  }
  return undefined
}

/** Searches for intact records at every offset from `from` on. */
function* intactRecords(
  log: Buffer,
  from: number,
): Generator<{ readonly at: number; readonly bytes: Buffer }> {
  for (let at = from; at < log.length; at++) {
    if (!isKnownType(log[at + TYPE_AT]) || syndromeOf(restOfBlock(log, at)) !== 0) continue
    const bytes = log.subarray(at, at + sizeOf(restOfBlock(log, at)))
    yield { at, bytes }
    at += bytes.length - 1
  }
}

/** The offset of the byte in which flipping one bit makes the record intact. */
const flippedByte = (record: Buffer): number | undefined => {
  if (record.length < HEADER_BYTES) return undefined
  for (let bit = 0; bit < 8 * TYPE_AT; bit++) {
    const copy = Buffer.from(record)
    copy.writeUInt8(copy.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3)
    if (syndromeOf(copy) === 0) return bit >> 3
  }
  // A CRC is linear: the syndrome of a flipped bit depends only on its distance from the end.
  const syndrome = syndromeOf(record)
  for (let bit = 8 * sizeOf(record) - 1, crc = 1; bit >= 8 * TYPE_AT; bit--) {
    crc = (crc >>> 1) ^ ((crc & 1) * CRC_POLYNOMIAL)
    if (crc === syndrome) return bit >> 3
  }
  return undefined
}

/** An unwritten sector reads as zeros, after the part that an earlier write has filled. */
const hasUnwrittenSector = (log: Buffer, from: number, until: number): boolean =>
  isZero(log.subarray(from, from - (from % SECTOR_BYTES) + SECTOR_BYTES)) ||
  log.subarray(from, until).includes(Buffer.alloc(SECTOR_BYTES))

const beginsWrite = (record: Buffer): boolean => record.readUInt8(TYPE_AT) <= TYPE.first

const hasSyncNote = (record: Buffer): boolean =>
  beginsWrite(record) && record.subarray(NOTE_AT, NOTE_AT + ENCODED_NOTE.length).equals(ENCODED_NOTE)

/**
 * Ceph's monitor and versions before 0.5.0 write no notes. But writes are issued one at a time, so a write that follows an fsynced one also
 * shows that the fsync had completed.
 */
const hasCompletedSync = (records: readonly Buffer[], syncedKeys: readonly string[]): boolean => {
  const synced = records.findIndex((record) => syncedKeys.some((key) => record.includes(key)))
  return records.some(hasSyncNote) || (synced >= 0 && records.slice(synced + 1).some(beginsWrite))
}

/**
 * Ceph's monitor reuses log files if mon_rocksdb_options has recycle_log_file_num. Their headers also hold the log's number, and old
 * records follow the last one, so damage cannot be told from the end.
 */
const isRecyclable = (log: Buffer): boolean => {
  if (!isKnownType((log[TYPE_AT] ?? 0) - TYPE.last) || sizeOf(log) > BLOCK_BYTES) return false
  const first = Buffer.from(restOfBlock(log, 0))
  first.writeUInt16LE(first.readUInt16LE(LENGTH_AT) + LOG_NUMBER_BYTES, LENGTH_AT)
  return syndromeOf(first) === 0
}

/** Describes the damage in `log`, if any. `syncedKeys` are keys that only fsynced writes contain. */
export const findLogDamage = (
  log: Buffer,
  laterLogs: readonly Buffer[],
  syncedKeys: readonly string[],
): string | undefined => {
  const at = firstBadOffset(log)
  if (at === undefined || isRecyclable(log)) return undefined
  const where = `checksum mismatch at byte ${at}`
  const record = restOfBlock(log, at)
  const flipped = flippedByte(record)
  // Zeros up to the end of the sector may be an unwritten part that had a single bit set.
  if (flipped !== undefined && !isZero(record.subarray(flipped, flipped + SECTOR_BYTES)))
    return `${where}, from a flipped bit`
  const following = [...intactRecords(log, at + 1)]
  const [next] = following
  if (next !== undefined && !hasUnwrittenSector(log, at, next.at)) return `${where}, before intact records`
  const records = [...following, ...laterLogs.flatMap((later) => [...intactRecords(later, 0)])].map(
    ({ bytes }) => bytes,
  )
  return hasCompletedSync(records, syncedKeys) ? `${where}, before fsynced writes` : undefined
}

/** The files whose names match `pattern`, which captures their number, in the order of these numbers. */
export const numbered = (
  files: readonly string[],
  pattern: RegExp,
): readonly { name: string; number: number }[] =>
  files
    .filter((name) => pattern.test(name))
    .map((name) => ({ name, number: Number(pattern.exec(name)?.[1]) }))
    .sort((a, b) => a.number - b.number)

export const OPTIONS_NAME = /^OPTIONS-(\d+)$/
export const LOG_NAME = /^(\d+)\.log$/
const ARCHIVE = 'lost'

/**
 * The logs of a store that has not been opened since `ceph-kvstore-tool destructive-repair`. That converts them to tables, and moves them
 * into the archive. Files are numbered in one sequence, and each opening creates a log and then an OPTIONS file, so a log that is older
 * than the last but one of those belongs to an earlier repair. Source: rocksdb db/repair.cc ConvertLogFilesToTables, ArchiveFile.
 */
const repairedLogs = (path: string, files: readonly string[]): readonly string[] => {
  const previousOpening = numbered(files, OPTIONS_NAME).at(-2)?.number ?? 0
  return numbered(files.includes(ARCHIVE) ? readdirSync(join(path, ARCHIVE)) : [], LOG_NAME)
    .filter(({ number }) => number > previousOpening)
    .map(({ name }) => join(ARCHIVE, name))
}

/** Describes the damage in the write-ahead log of the closed store at `path`, if any. Throws system errors. */
export const findWalDamage = (path: string, syncedKeys: readonly string[]): string | undefined => {
  const files = readdirSync(path)
  const current = numbered(files, LOG_NAME).map(({ name }) => name)
  const names = current.length > 0 ? current : repairedLogs(path, files)
  // A store that has been opened always has a log. A checkpoint may have none, and has no IDENTITY.
  if (names.length === 0 && files.includes('IDENTITY') && files.includes('LOCK')) return 'its file is missing'
  const isRepaired = current.length === 0 && names.length > 0
  const table = isRepaired
    ? readdirSync(join(path, ARCHIVE)).find((name) => name.endsWith('.sst'))
    : undefined
  if (table !== undefined) return `a repair has also discarded the table ${table}`
  const logs = names.map((name) => readFileSync(join(path, name)))
  for (const [i, log] of logs.entries()) {
    const damage = findLogDamage(log, logs.slice(i + 1), syncedKeys)
    if (damage !== undefined) return `${names[i] ?? ''}: ${damage}`
  }
  return undefined
}
