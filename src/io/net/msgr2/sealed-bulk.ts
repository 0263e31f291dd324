/** One large AES-GCM encryption within a frame (see secure.ts): its parts are encrypted in chunks, followed by the authentication tag. */
import type { Bulk } from '../outgoing.ts'
import { type GcmRun, TAG_BYTES } from './gcm.ts'

export class SealedBulk implements Bulk {
  readonly sources: readonly Buffer[]
  length: number
  private readonly begin: () => GcmRun
  private readonly rest: Buffer[]
  private run: GcmRun | undefined

  /** `begin` is called when the first chunk is needed. */
  constructor(plain: readonly Buffer[], begin: () => GcmRun) {
    this.sources = plain
    this.rest = [...plain]
    this.length = plain.reduce((sum, { length }) => sum + length, TAG_BYTES)
    this.begin = begin
  }

  take(buffer: Buffer): Buffer {
    const run = (this.run ??= this.begin())
    let offset = 0
    for (let part = this.rest[0]; part !== undefined && offset < buffer.length; part = this.rest[0]) {
      const chunk = part.subarray(0, buffer.length - offset)
      run.update(chunk, buffer.subarray(offset))
      offset += chunk.length
      if (chunk.length === part.length) this.rest.shift()
      else this.rest[0] = part.subarray(chunk.length)
    }
    if (this.rest.length === 0 && offset + TAG_BYTES <= buffer.length) {
      run.end(buffer.subarray(offset, offset + TAG_BYTES))
      this.run = undefined
      offset += TAG_BYTES
    }
    this.length -= offset
    return buffer.subarray(0, offset)
  }

  drop(): void {
    this.run?.end(Buffer.alloc(TAG_BYTES))
    this.run = undefined
    this.length = 0
  }
}
