import assert from 'node:assert/strict'
import { gatherHealth } from '#service/health/gather.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const DIGEST_MS = 5000

const subscribed = (size = 3): readonly [SimulatedQuorum, SimulatedClient] => {
  const quorum = new SimulatedQuorum({ size, seed: 5, options: {} })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(10_000)
  const client = quorum.client(1)
  client.subscribe('mgrdigest', 0n)
  quorum.wait(100)
  return [quorum, client]
}

const healthOf = (client: SimulatedClient): string =>
  client.all('MMgrDigest').at(-1)?.healthJson.toString() ?? ''

describe('the digest for managers', () => {
  it('is sent on subscription, and then every mon_mgr_digest_period', () => {
    const [quorum, client] = subscribed()
    assert.equal(client.all('MMgrDigest').length, 1)
    quorum.wait(3 * DIGEST_MS)
    assert.equal(client.all('MMgrDigest').length, 4)
  })

  it('is sent immediately when the health of the cluster changes', () => {
    const [quorum, client] = subscribed()
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    quorum.wait(100)
    assert.equal(client.all('MMgrDigest').length, 2)
    assert.match(healthOf(client), /OSDMAP_FLAGS/)
  })

  it('has the text of health detail, and prints the details of a check once', () => {
    const [quorum, client] = subscribed()
    quorum.crash(2)
    quorum.wait(3 * DIGEST_MS)
    const { data } = quorum.ask(1, { prefix: 'health', detail: 'detail', format: 'json' })
    assert.match(data, /"detail":\[\{"message":"mon\.c /)
    const check = gatherHealth(quorum.mon(1).state).get('MON_DOWN')!
    const { detail } = check
    let reads = 0
    Object.defineProperty(check, 'detail', { get: () => (reads++, detail) })
    quorum.wait(2 * DIGEST_MS)
    assert.deepEqual([healthOf(client), reads], [data.trim(), 0])
  })

  it('is still sent after an election', () => {
    const [quorum, client] = subscribed()
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    const before = client.all('MMgrDigest').length
    quorum.wait(DIGEST_MS + 100)
    assert.ok(client.all('MMgrDigest').length > before)
  })
})
