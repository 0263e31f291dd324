import assert from 'node:assert/strict'
import { RequestTable } from '#monitor/client/request/request-table.ts'
import type { Request } from '#service/contract.ts'
import { senderFieldsOf } from '#service/message/sender.ts'
import { testSession, loggedIn } from '#tools/harness/service/context.ts'

const EMPTY = Buffer.alloc(0)

const requestOf = (
  session: number,
  bytes: number,
  peerType = 8,
  keyType = peerType,
): { readonly request: Request } => ({
  request: {
    session: testSession({
      id: session,
      ...senderFieldsOf(
        { type: peerType, num: 0n },
        { ...loggedIn('client', '').identity, entityName: { type: keyType, id: '0' } },
      ),
    }),
    message: { _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' },
    tid: 0n,
    command: undefined,
    raw: {
      seq: 0n,
      tid: 0n,
      type: 0,
      priority: 0,
      version: 0,
      compat: 0,
      front: Buffer.alloc(bytes),
      middle: EMPTY,
      data: EMPTY,
    },
  },
})

describe('the table of pending requests', () => {
  const kept = RequestTable.empty<number, { readonly request: Request }>()
    .with(1, requestOf(1, 10))
    .with(2, requestOf(2, 20))
    .with(3, requestOf(1, 40))
    .with(4, requestOf(3, 80, 4))
    .with(5, requestOf(-1, 160))

  const bytes = (table: typeof kept) =>
    (['mon_client_bytes', 'mon_daemon_bytes'] as const).map((option) => table.bytesUnder(option))

  it('counts the bytes of clients and of daemons, but not those of requests that peons forwarded', () => {
    assert.deepEqual(bytes(kept), [70, 80])
    assert.deepEqual(bytes(kept.without(2).with(3, requestOf(1, 1))), [11, 80])
  })

  it('counts a client that claims to be an OSD as a client', () => {
    assert.deepEqual(bytes(kept.with(6, requestOf(4, 1, 4, 8))), [71, 80])
  })

  it('removes the requests of one session and keeps the others', () => {
    const left = kept.withoutSession(1)
    assert.deepEqual(
      [...left].map(([key]) => key),
      [2, 4, 5],
    )
    assert.deepEqual(bytes(left), [20, 80])
    assert.equal(left.withoutSession(1), left)
  })
})
