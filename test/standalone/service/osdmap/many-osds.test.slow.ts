/**
 * The work for a disaster grows with the number of OSDs, not with its square: the tests count the entries that are put into maps,
 * those of copied maps included.
 */
import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import type { Request, ServicePendings, Session } from '#service/contract.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { type Harness, testSession, loggedIn } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { bootAt, clientAddrsOf, largeMap, osdPeer, pgsOf } from '#tools/harness/simulated/large-cluster.ts'

const FEW = 100
const TIMES = 8
/** Linear growth gives TIMES, quadratic growth its square. */
const GROWTH_MAX = 2 * TIMES
const GROUPS_PER_OSD = 16

/** How many entries `run` puts into maps: `new Map(other)` also sets each one. */
const entriesSet = (run: () => void): number => {
  let count = 0
  const own = Object.getOwnPropertyDescriptor(Map.prototype, 'set')
  assert.ok(own !== undefined)
  const set = own.value as (this: unknown, key: unknown, value: unknown) => unknown
  Object.defineProperty(Map.prototype, 'set', {
    ...own,
    value(this: unknown, key: unknown, value: unknown) {
      count++
      return set.call(this, key, value)
    },
  })
  try {
    run()
  } finally {
    Object.defineProperty(Map.prototype, 'set', own)
  }
  return count
}

type Cluster = Harness<'osdmap'>

const clusterOf = (osds: number): Cluster => {
  const harness = freshOsdmap()
  const { fsid, epoch } = harness.state.map
  const map = { ...harness.state.map, ...largeMap(osds, osds * GROUPS_PER_OSD), fsid, epoch }
  const osdmap = { ...harness.state, map }
  harness.context = { ...harness.context, services: { ...harness.context.services, osdmap } }
  return harness
}

const sessionOf = (osd: number): Session =>
  testSession({ ...loggedIn('osd', String(osd)), addrs: osdPeer(osd).addrs })

/** One message of each OSD, all for the same proposal. */
const prepareAll = ({ context }: Cluster, messageOf: (osd: number) => Message): ServicePendings => {
  let pendings = { osdmap: osdmapService.createPending(context) } as ServicePendings
  for (const osd of context.services.osdmap.map.osds.keys()) {
    const request: Request = { session: sessionOf(osd), message: messageOf(osd), tid: 1n, command: undefined }
    pendings = { ...pendings, ...osdmapService.prepareUpdate(context, pendings, request).pendings }
  }
  return pendings
}

const growth = (disaster: (cluster: Cluster) => void): number => {
  const [few, many] = [FEW, TIMES * FEW].map((osds) => {
    const cluster = clusterOf(osds)
    return entriesSet(() => {
      disaster(cluster)
    })
  })
  assert.ok(few !== undefined && many !== undefined && few > 0)
  return many / few
}

const isLinear = (disaster: (cluster: Cluster) => void): void => {
  const times = growth(disaster)
  assert.ok(times <= GROWTH_MAX, `${TIMES} times as many OSDs need ${times.toFixed(1)} times the work`)
}

describe('the work of the leader grows with the number of OSDs, not with its square', () => {
  it('when all OSDs are silent', () => {
    isLinear((cluster) => {
      const { context } = cluster
      const tickOf = (now: number, osdmap: ServicePendings['osdmap']): ServicePendings['osdmap'] =>
        osdmapService.tick?.({ ...context, now, steadyMs: now }, { osdmap } as ServicePendings)?.pendings
          ?.osdmap ?? osdmap
      const first = osdmapService.createPending(context)
      const heard = tickOf(context.now + 1_000_000, first)
      assert.equal(heard.leaderState.beacons.size, context.services.osdmap.map.osds.length)
      const down = tickOf(context.now + 2_000_000, heard)
      assert.ok(down.inc.newState.size > context.services.osdmap.map.osds.length / 2)
    })
  })

  it('when all OSDs send beacons with their PGs', () => {
    isLinear((cluster) => {
      const { map } = cluster.state
      const { osdmap } = prepareAll(cluster, (osd) => ({
        _tag: 'MOSDBeacon',
        version: BigInt(map.epoch),
        pgs: pgsOf(map, osd),
        minLastEpochClean: map.epoch,
        lastPurgedSnapsScrub: { sec: 0, nsec: 0 },
        reportIntervalSeconds: 300,
      }))
      assert.equal(osdmap.leaderState.beacons.size, map.osds.length)
    })
  })

  it('when each OSD is reported as failed by another', () => {
    isLinear((cluster) => {
      const { map } = cluster.state
      const { osdmap } = prepareAll(cluster, (osd) => {
        const targetOsd = (osd + 9) % map.osds.length
        return {
          _tag: 'MOSDFailure',
          version: BigInt(map.epoch),
          fsid: map.fsid,
          targetOsd,
          targetAddrs: clientAddrsOf(map, targetOsd),
          epoch: map.epoch,
          flags: OSD_FAILURE.FAILED,
          failedForSeconds: 25,
        }
      })
      assert.equal(osdmap.leaderState.failures.size, map.osds.length)
    })
  })

  it('when all OSDs boot at once', () => {
    isLinear((cluster) => {
      const { map } = cluster.state
      const osds = map.osds.map((osd) => ({ ...osd, state: 1 }))
      const osdmap = { ...cluster.state, map: { ...map, osds } }
      cluster.context = { ...cluster.context, services: { ...cluster.context.services, osdmap } }
      // Each step begins with a pending value without changes; step-cost.test.cpu.ts counts the work of joining them.
      const { context } = cluster
      const empty = { osdmap: osdmapService.createPending(context) } as ServicePendings
      for (const osd of osds.keys()) {
        const request = {
          session: sessionOf(osd),
          message: bootAt(map.epoch, osd),
          tid: 1n,
          command: undefined,
        }
        assert.ok(
          osdmapService.prepareUpdate(context, empty, request).pendings?.osdmap?.inc.newUpClient.has(osd),
        )
      }
    })
  })

  it('when all OSDs request a temporary mapping for a PG', () => {
    isLinear((cluster) => {
      const { map } = cluster.state
      const { osdmap } = prepareAll(cluster, (osd) => ({
        _tag: 'MOSDPGTemp',
        version: BigInt(map.epoch),
        mapEpoch: map.epoch,
        pgTemp: [[{ pool: 1n, seed: osd }, [osd, 0, 1]]],
        forced: false,
      }))
      assert.equal(osdmap.inc.newPgTemp.size, map.osds.length)
    })
  })
})
