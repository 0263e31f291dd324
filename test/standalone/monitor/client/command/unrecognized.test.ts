import assert from 'node:assert/strict'
import { FEATURE, FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a command for a single monitor', () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  const ask = (client: SimulatedClient, prefix: string): { result: number; data: Buffer } => {
    const tid = client.command({ prefix })
    quorum.until(() => client.replies(tid).length > 0)
    return client.replies(tid)[0]!
  }

  it('is not recognized when it is sent to the cluster', () => {
    const client = quorum.client(1)
    for (const prefix of ['mon_status', 'sessions', 'ops', 'compact', 'quorum exit'])
      assert.equal(ask(client, prefix).result, -ERRNO.EINVAL)
  })

  it('such as mon_status is still served to a client older than Octopus, but sessions is not', () => {
    const client = quorum.client(1, { features: FEATURES_16 & ~FEATURE.SERVER_OCTOPUS })
    const { result, data } = ask(client, 'mon_status')
    assert.equal(result, 0)
    assert.equal((JSON.parse(data.toString()) as { name: string }).name, 'b')
    assert.equal(ask(client, 'sessions').result, -ERRNO.EINVAL)
  })
})
