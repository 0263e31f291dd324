/**
 * Encodes the columns of an OSDMap: the vectors that have one element for each OSD.
 *
 * Few OSDs change from one epoch to the next, and seldom in all their fields. OSDs are encoded in runs of RUN_LENGTH, and the
 * bytes of a run are reused as long as its OSDs are the same objects; the bytes of a column are reused as long as its values
 * are the same. Encoding an epoch therefore costs only what has changed.
 */
import { Memo } from '#base/memo.ts'
import type { PackedAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { UUID_BYTES, writeUuid } from '#ceph/codec/type/uuid.ts'
import { INFO_BYTES, writeOsdInfo, writeOsdXinfo, XINFO_BYTES } from './osd-info.ts'
import type { Osd } from './osd-map.ts'

const RUN_LENGTH = 128

const encodeAddrs = (run: readonly Osd[], addrsOf: (osd: Osd) => PackedAddrs): Buffer =>
  Buffer.from(run.map(addrsOf).join(''), 'latin1')

// Encodes one element of `size` bytes for each OSD.
const encodeElements = (
  run: readonly Osd[],
  size: number,
  write: (bytes: Buffer, at: number, osd: Osd) => void,
): Buffer => {
  const bytes = Buffer.allocUnsafeSlow(size * run.length)
  for (const [i, osd] of run.entries()) write(bytes, size * i, osd)
  return bytes
}

/** The encoder of each column, by the name of the field in `Osd`. */
const COLUMN_ENCODERS = {
  state: (run: readonly Osd[]) =>
    encodeElements(run, 4, (bytes, at, { state }) => bytes.writeUInt32LE(state, at)),
  weight: (run: readonly Osd[]) =>
    encodeElements(run, 4, (bytes, at, { weight }) => bytes.writeUInt32LE(weight, at)),
  clientAddrs: (run: readonly Osd[]) => encodeAddrs(run, ({ clientAddrs }) => clientAddrs),
  primaryAffinity: (run: readonly Osd[]) =>
    encodeElements(run, 4, (bytes, at, { primaryAffinity }) => bytes.writeUInt32LE(primaryAffinity, at)),
  hbBackAddrs: (run: readonly Osd[]) => encodeAddrs(run, ({ hbBackAddrs }) => hbBackAddrs),
  info: (run: readonly Osd[]) =>
    encodeElements(run, INFO_BYTES, (bytes, at, { info }) => {
      writeOsdInfo(bytes, at, info)
    }),
  clusterAddrs: (run: readonly Osd[]) => encodeAddrs(run, ({ clusterAddrs }) => clusterAddrs),
  uuid: (run: readonly Osd[]) =>
    encodeElements(run, UUID_BYTES, (bytes, at, { uuid }) => {
      writeUuid(bytes, at, uuid)
    }),
  xinfo: (run: readonly Osd[]) =>
    encodeElements(run, XINFO_BYTES, (bytes, at, { xinfo }) => {
      writeOsdXinfo(bytes, at, xinfo)
    }),
  hbFrontAddrs: (run: readonly Osd[]) => encodeAddrs(run, ({ hbFrontAddrs }) => hbFrontAddrs),
} as const satisfies Partial<Record<keyof Osd, (run: readonly Osd[]) => Buffer>>
export type ColumnName = keyof typeof COLUMN_ENCODERS
export type ColumnBytes = Readonly<Record<ColumnName, Buffer>>

interface Run {
  readonly osds: readonly Osd[]
  readonly bytes: ColumnBytes
}

// The encoded runs, keyed by the first OSD of each run: the bytes are freed together with the last map that contains this object.
const cachedRuns = new Memo<Osd, Run>()

// Maps a changed array of OSDs to the array that it was copied from, until the changed array is encoded.
const originals = new Memo<readonly Osd[], readonly Osd[]>()

/** Records that `next` is a changed copy of `osds`: columns without changes need not be encoded again. */
export const recordChangedCopy = (osds: readonly Osd[], next: readonly Osd[]): void => {
  // `osds` may itself be a changed copy that is not encoded yet; `next` is then compared with the original of `osds`.
  originals.set(next, originals.get(osds) ?? osds)
}

/** Encodes the columns of `osds`, without length prefixes, and returns one entry for each run. */
export const osdColumns = (osds: readonly Osd[]): readonly ColumnBytes[] => {
  const chunks: ColumnBytes[] = []
  const originalOsds = originals.get(osds)
  for (let from = 0; from < osds.length; from += RUN_LENGTH)
    chunks.push(runBytes(osds, from, originalOsds?.[from]))
  originals.delete(osds)
  return chunks
}

const runBytes = (osds: readonly Osd[], from: number, originalFirst: Osd | undefined): ColumnBytes => {
  const end = Math.min(from + RUN_LENGTH, osds.length)
  const first = osds[from]
  const cached = first === undefined ? undefined : cachedRuns.get(first)
  if (cached !== undefined && isSameRun(cached.osds, osds, from, end)) return cached.bytes
  const run = osds.slice(from, end)
  const bytes = encodeRun(
    run,
    cached ?? (originalFirst === undefined ? undefined : cachedRuns.get(originalFirst)),
  )
  if (first !== undefined) cachedRuns.set(first, { osds: run, bytes })
  return bytes
}

const isSameRun = (run: readonly Osd[], osds: readonly Osd[], from: number, end: number): boolean => {
  if (run.length !== end - from) return false
  for (let i = 0; i < run.length; i++) if (run[i] !== osds[from + i]) return false
  return true
}

const encodeRun = (run: readonly Osd[], previousRun: Run | undefined): ColumnBytes => {
  const column = (name: ColumnName): Buffer =>
    previousRun !== undefined && isSameColumn(previousRun.osds, run, name)
      ? previousRun.bytes[name]
      : COLUMN_ENCODERS[name](run)
  return {
    state: column('state'),
    weight: column('weight'),
    clientAddrs: column('clientAddrs'),
    primaryAffinity: column('primaryAffinity'),
    hbBackAddrs: column('hbBackAddrs'),
    info: column('info'),
    clusterAddrs: column('clusterAddrs'),
    uuid: column('uuid'),
    xinfo: column('xinfo'),
    hbFrontAddrs: column('hbFrontAddrs'),
  }
}

const isSameColumn = (previousOsds: readonly Osd[], run: readonly Osd[], name: ColumnName): boolean =>
  previousOsds.length === run.length && run.every((osd, i) => osd[name] === previousOsds[i]?.[name])
