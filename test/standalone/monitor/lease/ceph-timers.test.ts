/** Ceph's timers in the configuration change how long a failover takes, but not the lease protocol. */
import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const quorumWith = (name: string, value: string): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { [name]: value } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(20_000)
  assert.equal(quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
  assert.deepEqual(
    quorum.mons.map(({ state }) => state.lease.rule),
    ['strict', 'strict', 'strict'],
  )
  return quorum
}

const failoverMs = (quorum: SimulatedQuorum): number => {
  const startMs = quorum.now
  quorum.partition(0)
  quorum.until(() => quorum.isQuorum(1, 2), 120_000)
  return quorum.now - startMs
}

describe("a quorum with one of Ceph's timers set", () => {
  for (const [name, value] of [
    ['mon_election_timeout', '1'],
    ['mon_election_timeout', '5'],
    ['mon_lease', '2'],
    ['mon_lease_renew_interval_factor', '0.8'],
    ['mon_accept_timeout_factor', '2'],
  ] as const)
    it(`has strict leases and a fast failover with ${name} = ${value}`, () => {
      assert.ok(failoverMs(quorumWith(name, value)) < 2000)
    })

  // A lease is renewed after 60 % of `mon_lease`, so the timeout may have begun that long before the fault.
  for (const [name, value, leastMs] of [
    ['mon_election_timeout', '20', 27_000],
    ['mon_lease', '20', 33_000],
    ['mon_lease_ack_timeout_factor', '6', 32_000],
    ['mon_accept_timeout_factor', '6', 12_000],
  ] as const)
    it(`has strict leases and waits as long as Ceph's with ${name} = ${value}`, () => {
      assert.ok(failoverMs(quorumWith(name, value)) >= leastMs)
    })
})
