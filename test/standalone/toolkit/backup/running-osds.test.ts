import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { QueryDaemon } from '#toolkit/backup/daemon-link.ts'
import { printOsdQueryResult, queryOsds } from '#toolkit/backup/running-osds.ts'
import { bootOf, sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const STORE_EPOCH = 30
/** The offset of the sender's epoch in an MOSDOp, after the PG id and the hash. */
const EPOCH_OFFSET = 28

/** The survey of one listening OSD that, like Ceph's, replies only if it has a newer osdmap than the request. */
const surveyOf = async (newest: number): Promise<string> => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  try {
    await once(server, 'listening')
    const address = server.address()
    assert.ok(typeof address === 'object' && address !== null)
    const harness = withOsdsUp(0)
    harness.command({ prefix: 'osd create' })
    harness.message(bootOf(0), {
      ...sessionOf(0),
      addrs: [entityAddr('msgr2', '127.0.0.1', address.port, 1)],
    })
    const map = { ...harness.state.map, epoch: STORE_EPOCH }
    const none = new Map<number, Buffer>()
    const reply = {
      _tag: 'MOSDMap',
      fsid: map.fsid,
      incrementals: none,
      fulls: none,
      oldest: 1,
      newest,
    } as const
    const ask: QueryDaemon = (_peer, { front }, pick) =>
      Promise.resolve(front.readUInt32LE(EPOCH_OFFSET) < newest ? pick(reply) : undefined)
    return printOsdQueryResult(await queryOsds(map, ask))
  } finally {
    server.close()
  }
}

describe('the query of running OSDs before a recovery', () => {
  for (const lag of [0, 1, 8])
    it(`gets a reply from an OSD that is ${lag} epochs behind the store`, async () => {
      const epoch = STORE_EPOCH - lag
      assert.equal(await surveyOf(epoch), `1 of 1 queried OSDs have replied, with osdmaps up to ${epoch}`)
    })

  it('reports an OSD that is further behind as reachable', async () => {
    assert.match(await surveyOf(STORE_EPOCH - 9), /^0 of 1 .*; reachable, but .*: osd.0$/)
  })
})
