/** The output of a framer as bytes. */
import type { Outgoing } from '#io/net/outgoing.ts'

export { fastestGcm } from '#io/os/openssl-gcm.ts'

/** Not a multiple of the cipher's block. */
const ROOM_BYTES = 16_380

export const joined = (parts: readonly Outgoing[]): Buffer => {
  const pieces: Buffer[] = []
  for (const part of parts)
    if (Buffer.isBuffer(part)) pieces.push(part)
    else while (part.length > 0) pieces.push(part.take(Buffer.alloc(ROOM_BYTES)))
  return Buffer.concat(pieces)
}
