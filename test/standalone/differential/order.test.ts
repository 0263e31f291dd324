import assert from 'node:assert/strict'
import { compareOrder, MANAGER_START } from '#tools/differential/order.ts'
import { REPLY } from '#tools/differential/session.ts'

const kindsOf = (session: string, ours: readonly string[], real: readonly string[]): readonly string[] =>
  compareOrder(new Map([[session, ours]]), new Map([[session, real]])).map(({ kind }) => kind)

describe('the comparison of the order of messages', () => {
  it("reports a digest that overtakes a manager's keys, and keys that never come", () => {
    const real = ['kv:mgr/', 'MMgrDigest', REPLY]
    assert.deepEqual(kindsOf(MANAGER_START, real, real), [])
    assert.deepEqual(kindsOf(MANAGER_START, ['MMgrDigest', 'kv:mgr/', REPLY], real), [
      'order: MMgrDigest before kv:mgr/',
    ])
    assert.deepEqual(kindsOf(MANAGER_START, ['MMgrDigest', REPLY], real), ['order: no kv:mgr/'])
  })

  it('reports a reply that overtakes an update', () => {
    assert.deepEqual(kindsOf('client.admin', [REPLY, 'MOSDMap'], ['MOSDMap', REPLY]), [
      'order: a reply before MOSDMap',
    ])
  })

  it('accepts what different commits and timers explain', () => {
    const real = ['MOSDMap', 'MLog', 'MFSMap', REPLY]
    assert.deepEqual(kindsOf('client.admin', ['MFSMap', 'MOSDMap', REPLY, 'MLog'], real), [])
  })
})
