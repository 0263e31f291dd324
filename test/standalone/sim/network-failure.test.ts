import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import { Cluster } from '#tools/sim/system/cluster.ts'

describe('a simulated monitor', function () {
  this.timeout(0) // Bounded by simulated time, however busy the machine is.

  it('closes the connection of a command that is cut off at any byte, and serves on', async () => {
    const cluster = new Cluster({ size: 1, seed: 1 })
    const mon = cluster.mon(0)
    mon.start()
    await cluster.until(() => cluster.isQuorum([mon]))
    const { fsid } = mon.state.config
    const raw = encodeMessage({ _tag: 'MCommand', fsid, cmd: ['{}'], data: Buffer.alloc(0) }, { tid: 1n })
    for (let length = 0; length < raw.front.length; length++) {
      const session = cluster.admin.connect(mon)
      cluster.admin.messenger.send(session.connection, { ...raw, front: raw.front.subarray(0, length) })
      await cluster.until(() => session.closed !== undefined)
    }
    assert.equal(cluster.log.filter((line) => line.includes('cannot be decoded')).length, raw.front.length)
    assert.equal((await cluster.ask(mon, { prefix: 'fsid' })).result, 0)
  })

  it('serves although it cannot notify its service manager', async () => {
    const cluster = new Cluster({ size: 1, seed: 1 })
    const mon = cluster.mon(0)
    mon.notifyError = 'ECONNREFUSED'
    mon.start()
    await cluster.until(() => cluster.isQuorum([mon]))
    assert.match(cluster.log.join('\n'), /cannot notify the service manager: ECONNREFUSED/)
  })

  it('does not start at an address that another has', async () => {
    const cluster = new Cluster({ size: 2, seed: 1 })
    cluster.mon(0).start()
    await cluster.wait(100)
    cluster.mon(1).movedTo = cluster.mon(0).addrs
    cluster.mon(1).start()
    await assert.rejects(cluster.wait(60_000), /mon\.b does not start: .*Address already in use/)
  })
})
