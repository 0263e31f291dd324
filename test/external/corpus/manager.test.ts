import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type MgrMap, mgrMapBytes } from '#ceph/map/mgr-map/mgr-map.ts'
import { decodeMessage, type Message } from '#ceph/message/message.ts'
import { recordedMessages, wireDirectory } from '#tools/harness/recorded-messages.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { ManagedCluster } from '#tools/harness/service/managers.ts'

describe('recorded beacons of a manager of 16.2.15', () => {
  let messages: readonly Message[]

  before(function () {
    const directory = wireDirectory()
    if (directory === undefined) {
      console.log('      skipped: CEPH_OBJECT_CORPUS names no directory with recorded streams')
      this.skip()
    }
    messages = recordedMessages(directory)
      .filter(({ stream, name }) => stream.startsWith('mgr-boot-crc') && /^MMgr(Beacon|Map)$/.test(name))
      .map(({ raw }) => decodeMessage(raw))
      .flatMap((message) => (E.isRight(message) ? [message.right] : []))
  })

  it('lead to the same maps as on a real monitor, byte for byte', () => {
    // That cluster was made without modules.
    const cluster = new ManagedCluster({ mgr_initial_modules: '' })
    const ours = new Map<number, MgrMap>([[1, cluster.map]])
    const theirs = new Map<number, MgrMap>()
    for (const message of messages) {
      if (message._tag === 'MMgrMap') theirs.set(message.map.epoch, message.map)
      if (message._tag === 'MMgrBeacon') cluster.beacon({ ...message, fsid: FSID })
      ours.set(cluster.map.epoch, cluster.map)
    }
    assert.deepEqual([...theirs.keys()], [1, 2, 3, 4, 5])
    for (const [epoch, map] of theirs) {
      const made = expectDefined(ours.get(epoch), `mgrmap ${epoch}`)
      const bytes = mgrMapBytes({ ...made, activeChange: map.activeChange })
      assert.ok(bytes.equals(mgrMapBytes(map)), `epoch ${epoch}`)
    }
  })
})
