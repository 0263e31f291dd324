/** Messages that an OSD sends once: an election must not undo them. */
import assert from 'node:assert/strict'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import {
  FAILURE_REPORTS_MAX,
  keepFailureReport,
  REPORT_BYTES_MAX,
} from '#monitor/client/request/held-report.ts'
import { Turn } from '#monitor/core/turn.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { addrOf, bootOf, peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const PEON = 2

const mapOf = (quorum: SimulatedQuorum) => quorum.mon(PEON).state.services.osdmap.map

/** OSDs 0 to 2, with sessions at these monitors. */
const withOsds = (...mons: readonly number[]) => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  const osds = mons.map((mon, osd) => {
    quorum.ask(LEADER, { prefix: 'osd create' })
    const { type, num, identity } = peerOf(osd)
    const client = quorum.client(mon, { type, num, identity, addrs: [addrOf(osd, 0)] })
    client.send(bootOf(osd))
    quorum.until(() => osdIsUp(mapOf(quorum), osd))
    return client
  })
  return { quorum, osds }
}

const report = (quorum: SimulatedQuorum, osd: SimulatedClient | undefined): void => {
  const { epoch } = mapOf(quorum)
  osd?.send({
    ...{ _tag: 'MOSDFailure', version: BigInt(epoch), fsid: FSID, epoch },
    ...{ targetOsd: 0, targetAddrs: [addrOf(0, 0)], flags: OSD_FAILURE.FAILED, failedForSeconds: 30 },
  })
}

// Two reports are needed, and only the leader remembers the first.
describe('the report that an OSD has failed', () => {
  for (const [name, mon] of [
    ['the leader', LEADER],
    ['a peon', PEON],
  ] as const)
    it(`counts after an election when it was sent to ${name}`, () => {
      const { quorum, osds } = withOsds(LEADER, mon, PEON)
      report(quorum, osds[1])
      quorum.wait(6000)
      quorum.partition(LEADER)
      quorum.until(() => quorum.mon(LEADER).state.phase === 'probing')
      quorum.heal()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      report(quorum, osds[2])
      quorum.until(() => !osdIsUp(mapOf(quorum), 0), 10_000, 'osd.0 down')
      quorum.until(() => quorum.mons.every(({ state }) => state.routed.size + state.heldReports.size === 0))
    })

  it('is held for the next leader only up to a size limit', () => {
    const { quorum, osds } = withOsds(LEADER, LEADER, LEADER)
    report(quorum, osds[1])
    quorum.wait(100)
    const { state } = quorum.mon(LEADER)
    const [held] = state.heldReports.values()
    assert.ok(held?.raw !== undefined)
    const { raw } = held
    const isEnded = (bytes: number): boolean => {
      const request = { ...held, raw: { ...raw, data: Buffer.alloc(bytes - raw.front.length) } }
      return (
        keepFailureReport(new Turn<'request'>(state, quorum.stampOf(quorum.mon(LEADER))), request, 2) ===
        request
      )
    }
    assert.deepEqual([REPORT_BYTES_MAX, REPORT_BYTES_MAX + 1].map(isEnded), [false, true])
  })

  it('is held once however often an OSD repeats it, while an administrator and other OSDs are served', () => {
    const { quorum, osds } = withOsds(LEADER, PEON, PEON)
    for (let i = 0; i < 200; i++) report(quorum, osds[1])
    quorum.wait(2000)
    assert.deepEqual([quorum.mon(LEADER).state.heldReports.size, quorum.mon(PEON).state.routed.size], [1, 1])
    assert.equal(quorum.ask(PEON, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
    report(quorum, osds[2])
    quorum.until(() => !osdIsUp(mapOf(quorum), 0), 10_000, 'osd.0 down')
  })

  it('is not held beyond a total number, but still counts', () => {
    const { quorum, osds } = withOsds(LEADER, LEADER, LEADER)
    report(quorum, osds[1])
    quorum.wait(100)
    const leader = quorum.mon(LEADER)
    const [held] = leader.state.heldReports.values()
    assert.ok(held !== undefined)
    const turn = new Turn<'request'>(leader.state, quorum.stampOf(leader))
    for (let target = 1; target < FAILURE_REPORTS_MAX; target++)
      assert.equal(keepFailureReport(turn, held, target), undefined)
    assert.equal(keepFailureReport(turn, held, FAILURE_REPORTS_MAX), held)
    assert.equal(turn.state.heldReports.size, FAILURE_REPORTS_MAX)
    leader.state = { ...leader.state, heldReports: turn.state.heldReports }
    report(quorum, osds[2])
    quorum.until(() => !osdIsUp(mapOf(quorum), 0), 10_000, 'osd.0 down')
  })

  it('counts after `nodown` is unset', () => {
    const { quorum, osds } = withOsds(LEADER, LEADER, PEON)
    quorum.ask(LEADER, { prefix: 'osd set', key: 'nodown' })
    for (const osd of osds.slice(1)) report(quorum, osd)
    quorum.wait(9 * 60_000)
    quorum.ask(LEADER, { prefix: 'osd unset', key: 'nodown' })
    quorum.until(() => !osdIsUp(mapOf(quorum), 0), 10_000, 'osd.0 down')
  })
})

describe('the report that a PG was created', () => {
  it('counts when the leader loses its quorum before the commit', () => {
    const { quorum, osds } = withOsds(LEADER)
    quorum.ask(LEADER, {
      prefix: 'osd pool create',
      pool: 'p',
      pg_num: 1,
      size: 1,
      yes_i_really_mean_it: true,
    })
    const isCreating = (): boolean => quorum.mon(PEON).state.services.osdmap.creatingPgs.pgs.size > 0
    quorum.until(isCreating)
    quorum.partition(LEADER)
    const version = BigInt(mapOf(quorum).epoch)
    osds[0]?.send({ _tag: 'MOSDPGCreated', version, pg: { pool: 1n, seed: 0 } })
    quorum.until(() => quorum.mon(LEADER).state.phase === 'probing')
    quorum.heal()
    quorum.until(() => !isCreating(), 10_000, 'the group created')
  })
})
