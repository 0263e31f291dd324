/** One large seal of a frame: its parts are encrypted piece by piece, and its tag comes last. */
import type { Bulk } from '../outgoing.ts'
import { type GcmRun, TAG_BYTES } from './gcm.ts'

export class SealedBulk implements Bulk {
  readonly sources: readonly Buffer[]
  length: number
  private readonly begin: () => GcmRun
  private readonly rest: Buffer[]
  private run: GcmRun | undefined

  /** `begin` is called when the first piece is needed. */
  constructor(plain: readonly Buffer[], begin: () => GcmRun) {
    this.sources = plain
    this.rest = [...plain]
    this.length = plain.reduce((sum, { length }) => sum + length, TAG_BYTES)
    this.begin = begin
  }

  take(room: Buffer): Buffer {
    const run = (this.run ??= this.begin())
    let at = 0
    for (let part = this.rest[0]; part !== undefined && at < room.length; part = this.rest[0]) {
      const piece = part.subarray(0, room.length - at)
      run.update(piece, room.subarray(at))
      at += piece.length
      if (piece.length === part.length) this.rest.shift()
      else this.rest[0] = part.subarray(piece.length)
    }
    if (this.rest.length === 0 && at + TAG_BYTES <= room.length) {
      run.end(room.subarray(at, at + TAG_BYTES))
      this.run = undefined
      at += TAG_BYTES
    }
    this.length -= at
    return room.subarray(0, at)
  }

  drop(): void {
    this.run?.end(Buffer.alloc(TAG_BYTES))
    this.run = undefined
    this.length = 0
  }
}
