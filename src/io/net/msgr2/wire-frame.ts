/**
 * A frame as a list of segments: the layer between the bytes on the wire (crc or secure framing) and the decoded frame (`frame.ts`).
 * There are four framings: two modes in two revisions. A `Framer` or `Deframer` handles one direction of one framing.
 */
import type * as E from 'fp-ts/lib/Either.js'
import type { ByteQueue } from '../byte-queue.ts'
import type { Outgoing } from '../outgoing.ts'
import type { FrameError } from './frame-error.ts'

export interface WireFrame {
  readonly tag: number
  /** One to four segments; the last of several is not empty. */
  readonly segments: readonly Buffer[]
  /** Set for an oversized message, of which only the header was read: the size of all segments, and the bytes of the stream to discard. */
  readonly skipped?: { readonly frameBytes: number; readonly restBytes: number }
}

/** msgr v2.0 is revision 0, msgr v2.1 revision 1. */
export type Revision = 0 | 1

/** Appends the bytes of one frame to `out`; large segments are appended as they are, not copied. */
export type Framer = (frame: WireFrame, out: Outgoing[]) => E.Either<FrameError, void>

/**
 * Reads the next frame from `bytes`, or returns undefined while it is incomplete; partial progress is remembered. A frame that its sender
 * aborted is dropped. A message larger than `frameBytesMax` but within `skippedBytesMax` is returned as `skipped`.
 */
export type Deframer = (
  bytes: ByteQueue,
  frameBytesMax: number,
  skippedBytesMax?: number,
) => E.Either<FrameError, WireFrame | undefined>

const LATE_STATUS_MASK = 0x0f
const LATE_STATUS_ABORTED = 0x01
/** First epilogue byte of a complete frame, revision 1. */
export const LATE_STATUS_COMPLETE = 0x0e

/** Interprets the late status in an epilogue of revision 1. Source: ceph src/msg/async/frames_v2.h FRAME_LATE_STATUS_*. */
export const validateLateStatus = (status: number): 'complete' | 'aborted' | 'bad' => {
  const low = status & LATE_STATUS_MASK
  return low === LATE_STATUS_COMPLETE ? 'complete' : low === LATE_STATUS_ABORTED ? 'aborted' : 'bad'
}

/** Interprets the flags in an epilogue of revision 0: bit 0 is "aborted". Source: frames_v2.h FRAME_LATE_FLAG_ABORTED. */
export const isAbortedRevision0 = (flags: number): boolean => (flags & 1) !== 0

/** A segment of this size or more is passed to the socket without copying; for smaller segments, copying is cheaper. */
export const COPY_BYTES_MAX = 16 * 1024
