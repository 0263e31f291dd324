import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { entityAddr, type EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { NetError } from '#ceph/message/connection.ts'
import { listenOn } from '#daemon/net/listen.ts'
import { testOptions } from '#tools/harness/service/context.ts'

const [V2, V1] = [entityAddr('msgr2', '127.0.0.1', 3300), entityAddr('legacy', '127.0.0.1', 6789)]

/** The first `failures` attempts find the port in use. */
const listen = async (failures: number, bindAddrs: readonly EntityAddr[], ranks = ['a', 'b']) => {
  const waitsMs: number[] = []
  const lines: string[] = []
  let attempts = 0
  const bind = (addr: EntityAddr) => (): Promise<E.Either<NetError, void>> =>
    Promise.resolve(++attempts > failures ? E.right(undefined) : E.left({ _tag: 'AddressInUse', addr }))
  const after = (ms: number, run: () => void) => {
    waitsMs.push(ms)
    run()
    return () => undefined
  }
  const logger = { error: (text: string) => void lines.push(text) }
  const result = await listenOn(
    { bind },
    { bindAddrs, monmap: { ranks }, options: testOptions(), logger },
    { after },
  )()
  return { problem: E.isLeft(result) ? result.left : undefined, waitsMs, lines }
}

describe('a monitor that begins to listen', () => {
  it('retries after ms_bind_retry_delay, and logs the retry', async () => {
    const { problem, waitsMs, lines } = await listen(2, [V2, V1])
    assert.deepEqual([problem, waitsMs], [undefined, [5000, 5000]])
    assert.match(lines[0] ?? '', /^unable to bind to v2:127\.0\.0\.1:3300.*; trying again in 5 s$/)
  })

  it('gives up after ms_bind_retry_count attempts', async () => {
    const { problem, waitsMs } = await listen(3, [V2])
    assert.match(problem ?? '', /^unable to bind to v2:127\.0\.0\.1:3300.*\(98\)/)
    assert.equal(waitsMs.length, 2)
  })

  it('warns if it has only a v1 address and is not alone', async () => {
    const { problem, lines } = await listen(0, [V1])
    assert.equal(problem, undefined)
    assert.match(lines.join(), /only a v1 address.*'ceph mon enable-msgr2'/)
    assert.deepEqual([(await listen(0, [V1], ['a'])).lines, (await listen(0, [V2])).lines], [[], []])
  })

  it('needs a v2 or v1 address', async () => {
    assert.match((await listen(0, [])).problem ?? '', /^no v2 or v1 address/)
  })
})
