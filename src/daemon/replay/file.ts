/**
 * The recording file format. A file holds the steps of one monitor, starting at process startup or at a snapshot.
 *
 * Grammar: file  = "monclave recording 1\n", frame*; the number is the format version
 *          frame = u8 kind, u8 is_deflated, u32 length, u32 crc32c, payload
 *          The first frame is the head, as JSON. Chunks of the snapshot (snapshot.ts) and blocks of steps (step-record.ts) follow in
 *          any order. An empty frame marks the snapshot as complete.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { crc32c, CRC_SEED } from '#ceph/codec/crc32c.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'

const FORMAT_VERSION = 1
const FIRST_LINE = /^monclave recording (\d+)\n/
const FRAME_HEAD_BYTES = 10
export const FRAME = { head: 1, piece: 2, complete: 3, steps: 4 } as const
type FrameKind = (typeof FRAME)[keyof typeof FRAME]

const Head = t.readonly(
  t.type({
    /** The monitor's name. */
    name: t.string,
    /** The version of Monclave. */
    version: t.string,
    /** Unix time in ms at which the process started. */
    startedMs: t.number,
    /** How many steps the process had run before this file; 0 in a file that needs no snapshot. */
    firstStep: t.number,
  }),
)
type Head = t.TypeOf<typeof Head>

export const RECORDING_SUFFIX = '.recording'

export const writeFrame = (w: Writer, kind: FrameKind, payload: Buffer, deflate: boolean): void => {
  const body = deflate ? deflateRawSync(payload, { level: 1 }) : payload
  w.u8(kind)
  w.bool(deflate)
  w.u32(body.length)
  w.u32(crc32c(CRC_SEED, body))
  w.raw(body)
}

export const frameBytes = (kind: FrameKind, payload: Buffer, deflate: boolean): Buffer =>
  toBytes((w) => writeFrame(w, kind, payload, deflate), FRAME_HEAD_BYTES + payload.length)

export const headBytes = (head: Head): Buffer =>
  Buffer.concat([
    Buffer.from(`monclave recording ${FORMAT_VERSION}\n`),
    frameBytes(FRAME.head, Buffer.from(JSON.stringify(head)), false),
  ])

export interface RecordingFile {
  readonly head: Head
  /** Undefined if the file has no snapshot, or if the process exited before the whole snapshot was written. */
  readonly snapshot: Buffer | undefined
  readonly blocks: readonly Buffer[]
}

/**
 * Parses a recording file. Returns undefined if not even the head was written. A truncated last frame, left by a killed process, is
 * ignored.
 * Errors: a description of what is wrong with the file.
 */
export const parseFile = (bytes: Buffer): E.Either<string, RecordingFile | undefined> => {
  if (bytes.length === 0) return E.right(undefined)
  const [line, format] = FIRST_LINE.exec(bytes.toString('latin1', 0, 64)) ?? []
  if (line === undefined) return E.left('not a recording of Monclave')
  if (Number(format) !== FORMAT_VERSION)
    return E.left(
      `its format is ${format} and this release reads ${FORMAT_VERSION}: replay it with the release that recorded it`,
    )
  return E.flatMap(parseFrames(bytes, line.length), (frames) => {
    const payloadsOf = (kind: FrameKind): readonly Buffer[] => frames.get(kind) ?? []
    const [first] = payloadsOf(FRAME.head)
    if (first === undefined) return E.right(undefined)
    const head = E.getOrElseW(() => undefined)(
      E.tryCatch((): unknown => JSON.parse(first.toString()), String),
    )
    if (!Head.is(head)) return E.left('its head is malformed')
    const snapshot =
      payloadsOf(FRAME.complete).length > 0 ? Buffer.concat(payloadsOf(FRAME.piece)) : undefined
    return E.right({ head, snapshot, blocks: payloadsOf(FRAME.steps) })
  })
}

const parseFrames = (
  bytes: Buffer,
  from: number,
): E.Either<string, ReadonlyMap<number, readonly Buffer[]>> => {
  const frames = new Map<number, Buffer[]>()
  const r = new Reader(bytes)
  r.skip(from)
  for (;;) {
    const at = r.offset
    const [kind, isDeflated, length, crc] = [r.u8(), r.bool(), r.u32(), r.u32()]
    const body = r.raw(length)
    if (r.failed) return E.right(frames)
    const payload = E.tryCatch(() => (isDeflated ? inflateRawSync(body) : body), String)
    if (crc32c(CRC_SEED, body) !== crc || E.isLeft(payload))
      return E.left(`damaged at byte ${at}: to replay what comes before, cut it there with truncate -s ${at}`)
    const payloads = frames.get(kind) ?? []
    frames.set(kind, payloads)
    payloads.push(payload.right)
  }
}
