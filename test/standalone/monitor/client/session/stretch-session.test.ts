import assert from 'node:assert/strict'
import { FEATURES_18 } from '#ceph/codec/type/feature.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { addrOf, bootOf, peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const SITES = ['east', 'west', 'third'] as const

/** Three monitors, and an OSD at each of the first two sites; all OSDs are connected to the first monitor. */
const cluster = (options = {}): readonly [SimulatedQuorum, readonly SimulatedClient[]] => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 5, options })
  quorum.startAll()
  const together = (): void => {
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  }
  together()
  const osds = [0, 1].map((osd) => {
    const site = `datacenter=${SITES[osd] ?? ''}`
    quorum.ask(0, { prefix: 'osd create' })
    quorum.ask(0, {
      prefix: 'osd crush add',
      id: osd,
      weight: 1,
      args: ['root=default', site, `host=h${osd}`],
    })
    const { type, num, identity } = peerOf(osd)
    const client = quorum.client(0, { type, num, identity, addrs: [addrOf(osd, 0)] })
    client.send({ ...bootOf(osd), osdFeatures: FEATURES_18, metadata: new Map() })
    quorum.until(() => osdIsUp(quorum.mon(0).state.services.osdmap.map, osd))
    return client
  })
  const change = (command: Readonly<Record<string, unknown>>): void => {
    quorum.ask(0, command)
    quorum.wait(1000)
    together()
  }
  change({ prefix: 'mon set election_strategy', strategy: 'connectivity' })
  for (const [i, site] of SITES.entries())
    change({ prefix: 'mon set_location', name: quorum.mon(i).name, args: [`datacenter=${site}`] })
  change({
    prefix: 'mon enable_stretch_mode',
    tiebreaker_mon: 'c',
    new_crush_rule: 'replicated_rule',
    dividing_bucket: 'datacenter',
  })
  return [quorum, osds]
}

describe('the session of an OSD in a stretched cluster', () => {
  it('is closed by monitors of other sites, when stretch mode is enabled and afterwards', () => {
    const [quorum, [east, west]] = cluster()
    assert.equal(east?.closed, undefined)
    assert.match(west?.closed ?? '', /a monitor of its own site/)
    const { type, num, identity } = peerOf(1)
    const closed = [0, 1, 2].map((mon) => {
      const again = quorum.client(mon, { type, num, identity, addrs: [addrOf(1, 0)] })
      again.send(bootOf(1))
      quorum.wait(1000)
      return again.closed !== undefined
    })
    assert.deepEqual(closed, [true, false, true])
  })
})

describe('the tiebreaker', () => {
  it('holds no election for a lost site that reaches only the tiebreaker, and the site can rejoin later', () => {
    // With this margin, no peon ignores a proposal because of its scores.
    const [quorum] = cluster({ monclave_release: 'reef', mon_elector_ignore_propose_margin: '0' })
    quorum.crash(1)
    quorum.until(() => quorum.isQuorum(0, 2))
    quorum.ask(0, { prefix: 'osd down', ids: ['1'] })
    quorum.until(() => quorum.mon(2).state.monmap.stretchMarkedDownMons.has('b'))
    quorum.wait(10_000)
    const { epoch } = quorum.mon(0).state.election
    quorum.cutPair(0, 1)
    quorum.start(1)
    quorum.wait(60_000)
    assert.equal(quorum.mon(0).state.election.epoch, epoch)
    quorum.heal()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
  })
})
