/** Recorded streams of the legacy protocol, parsed by the code under test. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { entityAddr, type EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { accept, type AcceptState, type LegacyServer } from '#io/net/msgr1/accept.ts'
import { describeStreamError } from '#io/net/msgr1/stream-error.ts'
import { createUnitReader, type Unit } from '#io/net/msgr1/unit.ts'

const DIRECTORY = join(import.meta.dirname, '../../../../fixture/msgr1')

/** What the recorded monitor required of clients. */
const NEW_CLUSTER_FEATURES = 0x0c01020002040000n

export type RecordedName = 'kernel-client' | 'kernel-client-old' | 'osd-boot'

export const recorded = (name: RecordedName, side: 'c2s' | 's2c'): Buffer =>
  readFileSync(join(DIRECTORY, name, `${side}.bin`))

export const loopback = (port: number): EntityAddr => entityAddr('legacy', '127.0.0.1', port)

export const serverOf = (fields: Partial<LegacyServer> = {}): LegacyServer => ({
  addr: loopback(6789),
  peerAddr: loopback(40_000),
  globalSeq: 1n,
  featuresSupported: FEATURES_16,
  featuresRequired: () => NEW_CLUSTER_FEATURES,
  ...fields,
})

interface Opened {
  readonly state: AcceptState
  readonly answers: readonly Buffer[]
  readonly rest: ByteQueue
}

/** Opens a connection with the bytes of the connecting side, chunk by chunk. */
export const open = (bytes: Buffer, server: LegacyServer, chunkBytes = Infinity): Opened => {
  const queue = new ByteQueue()
  const replies: Buffer[] = []
  let state: AcceptState = { phase: 'BANNER' }
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    queue.push(bytes.subarray(at, at + chunkBytes))
    for (;;) {
      const progress = accept(state, queue, server)
      assert(E.isRight(progress), E.isLeft(progress) ? describeStreamError(progress.left) : '')
      if (progress.right === undefined) break
      state = progress.right.next
      if (progress.right.reply !== undefined) replies.push(progress.right.reply)
    }
  }
  return { state, answers: replies, rest: queue }
}

/** All units of a stream; fails when bytes are left. */
export const unitsOf = (queue: ByteQueue): readonly Unit[] => {
  const next = createUnitReader()
  const units: Unit[] = []
  for (;;) {
    const unit = next(queue, FRAME_BYTES_MAX)
    assert(E.isRight(unit), E.isLeft(unit) ? describeStreamError(unit.left) : '')
    if (unit.right === undefined) break
    units.push(unit.right)
  }
  assert.equal(queue.length, 0, 'unread bytes')
  return units
}
