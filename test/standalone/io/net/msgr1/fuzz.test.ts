import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { accept, type AcceptState } from '#io/net/msgr1/accept.ts'
import { createUnitReader } from '#io/net/msgr1/unit.ts'
import { fuzz, mutate } from '#test/standalone/fuzz/runs.ts'
import { recorded, serverOf } from './recorded.ts'

const SERVER = serverOf()

/** Reads the bytes in chunks, as from a socket; returns how the stream ended. */
const readStream = (bytes: Buffer, chunkBytes: number): 'refused' | 'wrong' | 'read' => {
  const queue = new ByteQueue()
  const next = createUnitReader()
  let state: AcceptState = { phase: 'BANNER' }
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    queue.push(bytes.subarray(at, at + chunkBytes))
    for (;;) {
      if (state.phase === 'REFUSED') return 'refused'
      if (state.phase === 'OPEN') {
        const unit = next(queue, FRAME_BYTES_MAX)
        if (E.isLeft(unit)) return 'wrong'
        if (unit.right === undefined) break
        continue
      }
      const progress: ReturnType<typeof accept> = accept(state, queue, SERVER)
      if (E.isLeft(progress)) return 'wrong'
      if (progress.right === undefined) break
      state = progress.right.next
    }
  }
  return 'read'
}

describe('damaged streams of the legacy protocol', () => {
  it('end in an error or a refusal, or wait for more', () => {
    const streams = [recorded('kernel-client', 'c2s'), recorded('osd-boot', 'c2s')]
    const ends = new Set<string>()
    fuzz('damaged streams', 1500, (random, run) => {
      const stream = streams[run % streams.length] ?? assert.fail('no stream')
      ends.add(readStream(mutate(random, stream), 1 + random.below(2000)))
    })
    assert.deepEqual([...ends].sort(), ['read', 'refused', 'wrong'])
  })
})
