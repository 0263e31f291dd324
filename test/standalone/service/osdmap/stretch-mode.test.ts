import assert from 'node:assert/strict'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import { addMon, monInfo, replaceMon } from '#ceph/map/mon-map/edit.ts'
import { ELECTION_STRATEGY, isDisallowedLeader, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { MMonJoin } from '#ceph/message/mon-join.ts'
import type { CommandReply, ServicePendings } from '#service/contract.ts'
import { leaderHealth } from '#service/health/checks.ts'
import { healthService } from '#service/health/service.ts'
import { preprocessJoin } from '#service/monmap/join.ts'
import { siteProblem } from '#service/monmap/stretch.ts'
import { mayServeOsd } from '#service/osdmap/stretch/site.ts'
import { testSession } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import {
  BEFORE,
  BOTH,
  DATACENTER,
  DISABLE,
  EAST,
  ENABLE,
  goDown,
  monMap,
  poolOf,
  SITES,
  stretch,
  stretchedSites,
  twoSites,
  useMonMap,
  useQuorum,
  WEST,
} from './two-sites.ts'

const assertAllClientsResend = (harness: ReturnType<typeof stretchedSites>): void => {
  const pool = poolOf(harness)
  const { epoch } = harness.state.map
  assert.deepEqual(
    [pool.lastForceOpResend, pool.lastForceOpResendPrenautilus, pool.lastForceOpResendPreluminous],
    [epoch, epoch, epoch],
  )
}

const withoutWest = (): ReturnType<typeof stretchedSites> => {
  const harness = stretchedSites()
  useQuorum(harness, [0, 2])
  goDown(harness, WEST)
  harness.tick()
  useMonMap(harness, harness.context.monmap)
  return harness
}

describe('a cluster that is stretched over two sites', () => {
  it('keeps copies of old and new pools at both sites, and its tiebreaker never leads', () => {
    const harness = stretchedSites()
    assert.deepEqual(harness.state.map.stretchMode, BOTH)
    harness.command({ prefix: 'osd pool create', pool: 'after', pg_num: 1 })
    for (const id of [BEFORE, 2n]) {
      const { size, minSize, peeringCrushBucketCount, peeringCrushBucketBarrier } = poolOf(harness, id)
      assert.deepEqual([size, minSize, peeringCrushBucketCount], [4, 2, 2])
      assert.equal(peeringCrushBucketBarrier, DATACENTER)
    }
    const { monmap } = harness.context
    assert.ok(monmap.stretchModeEnabled)
    assert.equal(monmap.tiebreakerMon, 'c')
    assert.deepEqual(monmap.disallowedLeaders, new Set(['c']))
  })

  it('continues with one site only when both the monitors and the OSDs of the other site are down', () => {
    const harness = stretchedSites()
    useQuorum(harness, [0, 2])
    harness.tick()
    assert.equal(harness.state.map.stretchMode.degraded, 0)
    goDown(harness, WEST)
    harness.tick()
    assert.deepEqual(harness.state.map.stretchMode, { ...BOTH, degraded: 1 })
    const pool = poolOf(harness)
    assert.equal(pool.minSize, 1)
    assert.equal(pool.peeringCrushMandatoryMember, itemIdOfName(harness.state.map.crush, 'east'))
    assertAllClientsResend(harness)
  })

  it('does not become degraded when only OSDs or the tiebreaker are down', () => {
    const harness = stretchedSites()
    goDown(harness, WEST)
    harness.tick()
    useQuorum(harness, [0, 1])
    harness.tick()
    assert.deepEqual(harness.state.map.stretchMode, BOTH)
  })

  it('recovers when the lost site is back, and then needs both sites again', () => {
    const harness = stretchedSites()
    useQuorum(harness, [0, 2])
    goDown(harness, WEST)
    harness.tick()
    const version = BigInt(harness.state.map.epoch)
    harness.message({ ...bootOf(WEST), version }, sessionOf(WEST))
    harness.tick()
    assert.equal(harness.state.map.stretchMode.recovering, 0, 'its monitor is still missing')
    useQuorum(harness, [0, 1, 2])
    harness.tick()
    assert.deepEqual(harness.state.map.stretchMode, { ...BOTH, degraded: 1, recovering: 1 })
    assertAllClientsResend(harness)
    harness.command({ prefix: 'osd force_healthy_stretch_mode', yes_i_really_mean_it: true })
    assertAllClientsResend(harness)
    assert.deepEqual(harness.state.map.stretchMode, BOTH)
    const { minSize, peeringCrushMandatoryMember } = poolOf(harness)
    assert.deepEqual([minSize, peeringCrushMandatoryMember], [2, CRUSH_ITEM_NONE])
  })

  it('recovers without the tiebreaker, and without a former tiebreaker', () => {
    const harness = withoutWest()
    const former = { ...monInfo('d', []), crushLoc: new Map([['datacenter', 'fourth']]) }
    useMonMap(harness, addMon(harness.context.monmap, former))
    useQuorum(harness, [0, 1])
    harness.message({ ...bootOf(WEST), version: BigInt(harness.state.map.epoch) }, sessionOf(WEST))
    harness.tick()
    assert.deepEqual(harness.state.map.stretchMode, { ...BOTH, degraded: 1, recovering: 1 })
  })

  it('says why a forced transition has no effect, and returns success as Ceph does', () => {
    const force = (harness: ReturnType<typeof twoSites>, mode: string): string => {
      const reply = harness.command({ prefix: `osd force_${mode}_stretch_mode`, yes_i_really_mean_it: true })
      assert.equal(reply.code, 0)
      return reply.text.replace(`Triggering ${mode} stretch mode`, '')
    }
    for (const mode of ['recovery', 'healthy']) {
      assert.equal(force(twoSites(), mode), ' has no effect: stretch mode is not enabled')
      assert.match(force(stretchedSites(), mode), /already in healthy stretch mode$/)
      assert.match(force(withoutWest(), mode), /: west has no monitor in the quorum; start mon.b$/)
    }
    const harness = withoutWest()
    useQuorum(harness, [0, 1])
    assert.match(force(harness, 'healthy'), /run 'ceph osd force_recovery_stretch_mode' first$/)
    assert.equal(force(harness, 'recovery'), '')
    assert.match(force(harness, 'recovery'), /already in recovery stretch mode$/)
    assert.equal(force(harness, 'healthy'), '')
    assert.deepEqual(harness.state.map.stretchMode, BOTH)
  })

  it('does not recover onto a site whose OSDs were removed, although all others are up', () => {
    const harness = stretchedSites()
    useQuorum(harness, [0, 2])
    goDown(harness, WEST)
    harness.tick()
    useMonMap(harness, harness.context.monmap)
    useQuorum(harness, [0, 1, 2])
    assert.equal(harness.command({ prefix: 'osd rm', ids: [String(WEST)] }).code, 0)
    harness.tick()
    assert.deepEqual(harness.state.map.stretchMode, { ...BOTH, degraded: 1 })
  })

  it('leaves stretch mode on `mon disable_stretch_mode`, and its pools get the default sizes', () => {
    const harness = stretchedSites()
    harness.context = { ...harness.context, release: RELEASE.tentacle }
    const disable = { prefix: 'mon disable_stretch_mode' }
    assert.match(stretch(harness, disable).text, /Pass --yes-i-really-mean-it/)
    const sure = { ...disable, yes_i_really_mean_it: true }
    assert.match(stretch(harness, { ...sure, crush_rule: 'replicated_rule' }).text, /the same crush rule/)
    assert.equal(stretch(harness, sure).code, 0)
    const { size, minSize, peeringCrushBucketCount } = poolOf(harness)
    assert.deepEqual([size, minSize, peeringCrushBucketCount], [3, 2, 0])
    assert.equal(harness.state.map.stretchMode.enabled, false)
    const { stretchModeEnabled, tiebreakerMon, disallowedLeaders } = harness.context.monmap
    assert.deepEqual([stretchModeEnabled, tiebreakerMon, disallowedLeaders.size], [false, '', 0])
    assert.equal(stretch(harness, sure).text, 'stretch mode is already disabled')
  })

  it('forgets the lost site when it leaves stretch mode, so that its monitors may lead when stretch mode is enabled again', () => {
    const harness = stretchedSites()
    harness.context = { ...harness.context, release: RELEASE.tentacle }
    useMonMap(harness, { ...harness.context.monmap, stretchMarkedDownMons: new Set(['b']) })
    assert.equal(stretch(harness, { ...DISABLE, crush_rule: '' }).code, 0)
    assert.equal(stretch(harness, ENABLE).code, 0)
    assert.equal(isDisallowedLeader(harness.context.monmap, 'b'), false)
  })

  it('needs no CRUSH rule to leave stretch mode without pools', () => {
    const harness = stretchedSites()
    harness.context = { ...harness.context, release: RELEASE.tentacle }
    harness.command({
      prefix: 'osd pool rm',
      pool: 'before',
      pool2: 'before',
      yes_i_really_really_mean_it: true,
    })
    harness.command({ prefix: 'osd crush rule rm', name: 'replicated_rule' })
    assert.equal(harness.state.map.crush.rules[0], undefined)
    assert.equal(stretch(harness, DISABLE).code, 0)
  })

  it('serves an OSD that is linked into both sites at the site of its first parent', () => {
    const harness = stretchedSites()
    harness.command({ prefix: 'osd crush link', name: 'east-1', args: ['datacenter=west'] })
    const { state, context } = harness
    assert.deepEqual(
      Object.keys(SITES).filter((name) => mayServeOsd(state.map, context.monmap, name, EAST)),
      ['a'],
    )
  })

  it('has OSDs served by monitors of their own site, and OSDs without a site by the tiebreaker', () => {
    const harness = stretchedSites()
    harness.command({ prefix: 'osd create' })
    const { state, context } = harness
    const served = (osd: number): readonly string[] =>
      Object.keys(SITES).filter((name) => mayServeOsd(state.map, context.monmap, name, osd))
    assert.deepEqual([EAST, WEST, 2].map(served), [['a'], ['b'], ['c']])
    assert.ok(mayServeOsd(twoSites().state.map, monMap, 'b', EAST))
  })

  it('refuses a new tiebreaker at a site that has another monitor', () => {
    const harness = stretchedSites()
    const next = (name: string): CommandReply => stretch(harness, { prefix: 'mon set_new_tiebreaker', name })
    const { monmap } = harness.context
    useMonMap(harness, addMon(monmap, { ...monInfo('d', []), crushLoc: new Map([['datacenter', 'west']]) }))
    assert.match(next('d').text, /^mon.d has location west, which matches mons b on the datacenter /)
    assert.equal(next('z').text, 'mon.z does not exist')
    assert.equal(harness.context.monmap.tiebreakerMon, 'c')
  })

  for (const words of [
    { prefix: 'mon set_new_tiebreaker', name: 'b' },
    { prefix: 'mon rm', name: 'b' },
    {
      prefix: 'mon enable_stretch_mode',
      tiebreaker_mon: 'b',
      new_crush_rule: 'replicated_rule',
      dividing_bucket: 'datacenter',
    },
  ])
    it(`refuses \`${words.prefix}\` for the last monitor that may lead`, () => {
      const harness = 'name' in words ? stretchedSites() : twoSites()
      const map = { ...harness.context.monmap, disallowedLeaders: new Set(['a', 'c']) }
      useMonMap(harness, map)
      assert.match(stretch(harness, words).text, /^no monitor could lead/)
      assert.equal(harness.context.monmap, map)
    })

  it('refuses to disallow the last leader of the surviving site', () => {
    const harness = stretchedSites()
    useMonMap(harness, { ...harness.context.monmap, stretchMarkedDownMons: new Set(['a']) })
    assert.match(
      stretch(harness, { prefix: 'mon add disallowed_leader', name: 'b' }).text,
      /^no monitor could lead/,
    )
  })

  it('can leave the classic strategy although all monitors are disallowed, by allowing one', () => {
    const harness = twoSites()
    useMonMap(harness, {
      ...monMap,
      strategy: ELECTION_STRATEGY.classic,
      disallowedLeaders: new Set(monMap.ranks),
    })
    const words = { prefix: 'mon set election_strategy', strategy: 'connectivity' }
    assert.match(stretch(harness, words).text, /use 'mon rm disallowed_leader' first/)
    assert.equal(stretch(harness, { prefix: 'mon rm disallowed_leader', name: 'a' }).code, 0)
    assert.equal(stretch(harness, words).code, 0)
  })

  it('warns of a location that CRUSH lacks, except that of the tiebreaker, as 20.2.4 does', () => {
    const { context } = stretchedSites()
    const detailWith = (tiebreakerMon: string) =>
      leaderHealth({
        ...context,
        release: RELEASE.tentacle,
        monmap: { ...context.monmap, tiebreakerMon },
      }).get('NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE')?.detail
    assert.equal(detailWith('c'), undefined)
    assert.deepEqual(detailWith('a'), ['CRUSH location third does not exist'])
  })

  it('checks the locations at the election after a new monmap, also before any other health check', () => {
    const harness = stretchedSites()
    const monmap = { ...harness.context.monmap, epoch: 2, tiebreakerMon: 'a' }
    const services = {
      ...harness.context.services,
      health: { ...healthService.initial, lastCommitted: 1n },
    }
    const context = { ...harness.context, release: RELEASE.tentacle, monmap, services }
    const pendings = {
      ...harness.otherPendings,
      health: healthService.createPending(context),
      osdmap: harness.service.createPending(context),
    }
    const result = healthService.onActive?.(context, pendings as ServicePendings)
    assert.ok(result?._tag === 'Prepared')
    assert.ok(result.pendings.health?.leaderChecks.has('NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE'))
  })

  it('accepts a new tiebreaker at a site without other monitors, which then never leads', () => {
    const harness = stretchedSites()
    const { monmap } = harness.context
    useMonMap(harness, addMon(monmap, { ...monInfo('d', []), crushLoc: new Map([['datacenter', 'fourth']]) }))
    assert.equal(stretch(harness, { prefix: 'mon set_new_tiebreaker', name: 'd' }).code, 0)
    const { tiebreakerMon, disallowedLeaders } = harness.context.monmap
    assert.equal(tiebreakerMon, 'd')
    assert.ok(disallowedLeaders.has('d'))
  })
})

describe('a new member of a stretched cluster', () => {
  const addrs = [entityAddr('msgr2', '127.0.0.1', 7000)]
  const join = (changes: Partial<MMonJoin>): string => {
    const { context } = stretchedSites()
    const fields = { version: 0n, fsid: context.fsid, name: 'd', addrs, crushLoc: new Map(), forceLoc: false }
    const message: MMonJoin = { _tag: 'MMonJoin', ...fields, ...changes }
    const result = preprocessJoin(
      context,
      { session: testSession(), message, tid: 1n, command: undefined },
      message,
    )
    const logged =
      result._tag === 'Replied' ? result.effects.find(({ _tag }) => _tag === 'ClusterLog') : undefined
    return logged?._tag === 'ClusterLog' ? logged.text : result._tag
  }

  it('may join when its location names a site', () => {
    assert.equal(join({ crushLoc: new Map([['datacenter', 'east']]), forceLoc: true }), 'NeedsUpdate')
  })

  it('may not join without a location, with Ceph’s message in the cluster log', () => {
    const text = 'd attempted to join from d v2:127.0.0.1:7000/0; but lacks a crush_location for stretch mode'
    assert.equal(join({}), text)
    assert.equal(join({ forceLoc: true }), text)
  })

  it('may not join or be added with a location that names no site, which would crash a leader of Ceph', () => {
    assert.match(
      join({ crushLoc: new Map([['rack', 'r1']]) }),
      /mon.d must have a location with a datacenter/,
    )
    const added = stretch(stretchedSites(), {
      prefix: 'mon add',
      name: 'd',
      addr: '127.0.0.1:7000',
      location: ['rack=r1'],
    })
    assert.match(added.text, /^mon.d must have a location with a datacenter/)
  })

  it('may not take the tiebreaker’s place', () => {
    const harness = stretchedSites()
    const { monmap } = harness.context
    const crushLoc = new Map([['datacenter', 'third']])
    const moved = replaceMon(monmap, { ...monInfo('c', addrs), crushLoc })
    useMonMap(harness, moved)
    const message = {
      _tag: 'MMonJoin',
      version: 0n,
      fsid: '',
      name: 'd',
      addrs,
      crushLoc,
      forceLoc: true,
    } as const
    const request = { session: testSession(), message, tid: 1n, command: undefined }
    assert.equal(preprocessJoin(harness.context, request, message)._tag, 'Replied')
  })

  it('keeps its site: neither a new location nor a renamed bucket may leave it without one', () => {
    const harness = stretchedSites()
    const locate = (name: string, ...args: readonly string[]): string =>
      stretch(harness, { prefix: 'mon set_location', name, args }).text
    assert.match(locate('a', 'rack=r1'), /^mon.a must have a location with a datacenter/)
    assert.match(
      locate('c', 'datacenter=east'),
      /^mon.c is the tiebreaker, and datacenter east has other monitors/,
    )
    assert.equal(locate('a', 'datacenter=east', 'rack=r1'), '')
    const renamed = harness.command({ prefix: 'osd crush rename-bucket', srcname: 'east', dstname: 'ost' })
    assert.equal(renamed.text, "in stretch mode, 'east' is in the location of mon.a")
  })
})

describe('monitors that cannot be stretched', () => {
  const without = (name: string): MonMap => ({
    ...monMap,
    mons: new Map(
      [...monMap.mons].map(([key, mon]) => [key, key === name ? { ...mon, crushLoc: new Map() } : mon]),
    ),
  })
  const cases: readonly (readonly [string, MonMap, string, RegExp])[] = [
    [
      'elect by rank',
      { ...monMap, strategy: ELECTION_STRATEGY.classic },
      'c',
      /must use the connectivity strategy/,
    ],
    ['lack the tiebreaker', monMap, 'd', /^mon ddoes not seem to exist$/],
    ['stand nowhere', without('b'), 'c', /^Could not find location entry for datacenter on monitor b$/],
  ]
  for (const [what, map, tiebreaker, text] of cases)
    it(what, () => {
      assert.match(siteProblem(map, tiebreaker, 'datacenter')?.text ?? '', text)
    })
})
