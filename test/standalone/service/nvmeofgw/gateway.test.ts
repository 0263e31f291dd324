/** Simulated gateways with the service in memory. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { encodeSubsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { ANA_GROUPS_MAX } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { decodeMessage, encodeMessage } from '#ceph/message/message.ts'
import { put, putU64 } from '#ceph/store/transaction.ts'
import type { ServicePendings } from '#service/contract.ts'
import { storedHealth } from '#service/health/gather.ts'
import { SUBSYSTEMS_BYTES_MAX, SUBSYSTEMS_MAX } from '#service/nvmeofgw/report.ts'
import { gatewayTimers } from '#service/nvmeofgw/timeout.ts'
import { OurSide } from '#tools/differential/gateway/our-side.ts'
import { drawSteps, gatewayCommand } from '#tools/differential/gateway/step.ts'
import { Random } from '#tools/harness/random.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import {
  beaconOf,
  gatewayClient,
  gatewaySession,
  GROUP,
  subsystemOf,
} from '#tools/harness/service/gateways.ts'

/** Each of these gateways sends a beacon every second. */
const run = async (side: OurSide, numbers: readonly number[], seconds: number): Promise<void> => {
  for (let second = 0; second < seconds; second++) {
    for (const n of numbers) await side.take({ _tag: 'Beacon', n })
    await side.take({ _tag: 'Wait', seconds: 1 })
  }
}

const served = ({ gateways }: OurSide): string =>
  [...gateways.values()].map((one) => one.served.join()).join(' | ')
const checks = ({ harness }: OurSide): readonly string[] => [
  ...storedHealth(harness.context.store, 'nvmeofgw').keys(),
]

describe('two NVMe-oF gateways', () => {
  let side: OurSide
  const isRefused = (changes: Parameters<typeof beaconOf>[1], session = gatewaySession(1)): boolean => {
    const { state, pending } = side.harness
    if (side.harness.message(beaconOf(1, changes), session).every(({ _tag }) => _tag !== 'Refused'))
      return false
    assert.deepEqual([side.harness.state, side.harness.pending], [state, pending])
    return true
  }

  beforeEach(async () => {
    side = new OurSide({ mon_nvmeofgw_delete_grace: '20' })
    await run(side, [], 5)
    for (const n of [1, 2]) {
      await side.take(gatewayCommand('create', { id: `gw${n}` }))
      await side.take({ _tag: 'Start', n })
    }
    await run(side, [1, 2], 5)
    assert.equal(served(side), '1 | 2')
  })

  it('fail over after the beacon grace, with a blocklist entry, and fail back', async () => {
    await run(side, [2], 7)
    assert.deepEqual(side.blocklist, [])
    await run(side, [2], 2)
    assert.deepEqual(
      [side.gateway(2).served, side.blocklist, checks(side)],
      [[1, 2], [gatewayClient(1)], ['NVMEOF_GATEWAY_DOWN']],
    )
    await side.take({ _tag: 'Start', n: 1 })
    await run(side, [1, 2], 6)
    assert.deepEqual([served(side), checks(side)], ['1 | 2', []])
  })

  it('fail over although a new leader comes every 4 s, and keep the gateway that is heard', async () => {
    const { harness } = side
    // The timers read only the pending value of this service.
    const pendings = () => ({ nvmeofgw: harness.pending }) as ServicePendings
    for (let term = 0; term < 5; term++) {
      assert.equal(side.blocklist.length, term < 4 ? 0 : 1)
      const sinceMs = new Map(gatewayTimers.running(harness.context, pendings()))
      const inherited = { sinceMs, isRecent: true, isComplete: true }
      harness.propose(gatewayTimers.resume(harness.context, pendings(), inherited).nvmeofgw)
      await run(side, [2], 4)
    }
    assert.deepEqual([side.gateway(2).served, side.blocklist], [[1, 2], [gatewayClient(1)]])
  })

  for (const anaGroupId of [1, 2])
    it(`blocklist a failed gateway's client whose only namespace is in ANA group ${anaGroupId}`, async () => {
      side.harness.message(beaconOf(1, { subsystems: [subsystemOf(1, 0, [anaGroupId])] }), gatewaySession(1))
      await run(side, [2], 20)
      assert.deepEqual(side.blocklist, [gatewayClient(1)])
    })

  it('do not both serve if one falls silent just before a failback', async () => {
    await run(side, [2], 20)
    await side.take({ _tag: 'Start', n: 1 })
    await run(side, [1], 7)
    assert.equal(served(side), ' | 1,2')
    await run(side, [1], 5)
    assert.deepEqual(side.gateway(1).served, [1, 2])
    assert.ok(side.blocklist.includes(gatewayClient(2)))
  })

  it('serve without interruption through an election, and through a pause of the leader', async () => {
    await side.take({ _tag: 'NewLeader' })
    for (let second = 0; second < 12; second++) {
      if (second === 6) side.harness.wait(8000)
      await run(side, [1, 2], 1)
      assert.equal(served(side), '1 | 2')
    }
  })

  for (const [isWhole, seconds] of [
    [true, 7],
    [false, 14],
  ] as const)
    it(`have ${seconds} s to reach a new quorum of ${isWhole ? 'all' : 'some'} monitors`, () => {
      const { harness } = side
      const monmap = { ...harness.context.monmap, ranks: isWhole ? ['a'] : ['a', 'b'] }
      // The timers read no other service.
      const pendings = { nvmeofgw: { map: harness.pending.map } } as ServicePendings
      harness.wait(3000)
      const quorum = { ...harness.context.quorum, sinceMs: harness.context.steadyMs }
      harness.context = { ...harness.context, monmap, quorum }
      const inherited = { sinceMs: new Map(), isRecent: true, isComplete: true }
      harness.propose(gatewayTimers.resume(harness.context, pendings, inherited).nvmeofgw)
      for (let second = 0; second <= seconds; second++) {
        assert.deepEqual(checks(side), [])
        harness.wait(1000)
        harness.tick()
      }
      assert.deepEqual(checks(side), ['NVMEOF_GATEWAY_DOWN'])
    })

  for (const [version, expected] of [
    ['20.2.4', []],
    ['20.2.5', ['NVMEOF_GATEWAY_DOWN']],
  ] as const)
    it(`report ${expected.length} problems in ${version} if one falls silent in the state CREATED`, async () => {
      const { harness } = side
      const options = testOptions({ monclave_ceph_version: `ceph version ${version} (0) tentacle (stable)` })
      harness.context = { ...harness.context, options }
      await side.take(gatewayCommand('create', { id: 'gw3' }))
      // A gateway without listeners.
      for (let second = 0; second < 20; second++) {
        harness.message(
          beaconOf(1, { subsystems: [], mapEpoch: side.draft.nextEpoch - 1 }),
          gatewaySession(1),
        )
        await run(side, [2], 1)
      }
      assert.deepEqual([side.draft.member('gw1')?.gateway.availability, checks(side)], ['created', []])
      await run(side, [2], 9)
      assert.deepEqual(checks(side), expected)
      assert.equal(side.draft.member('gw3')?.gateway.availability, 'created')
    })

  it('cause no commit with beacons that change nothing, of either version', async () => {
    const { state } = side.harness
    await run(side, [1, 2], 20)
    side.harness.message(beaconOf(1))
    assert.equal(
      side.harness.state.lastCommitted,
      state.lastCommitted + 1n,
      'only the new address is committed',
    )
    side.harness.message(beaconOf(1))
    assert.equal(side.harness.state.lastCommitted, state.lastCommitted + 1n)
  })

  it('are not affected by beacons of unknown gateways', () => {
    const { state, pending } = side.harness
    for (const availability of ['created', 'available', 'unavailable'] as const)
      for (const name of [{ id: 'other' }, { pool: 'other' }])
        side.harness.message(beaconOf(1, { ...name, availability }))
    assert.deepEqual([side.harness.state, side.harness.pending], [state, pending])
  })

  it('need the capability to blocklist their clients', () => {
    const withCap = (text: string) => {
      const [session, caps] = [gatewaySession(1), parseMonCap(text)]
      assert.ok(E.isRight(caps))
      return { ...session, identity: { ...session.identity, caps: caps.right } }
    }
    const wholeHost = { ...subsystemOf(1), namespaces: [{ anaGroupId: 1, nonce: '192.0.2.9:0/0' }] }
    assert.ok(isRefused({ availability: 'unavailable' }, withCap('allow r')))
    assert.ok(isRefused({ subsystems: [wholeHost] }, withCap('profile rbd')))
    assert.ok(!isRefused({ subsystems: [subsystemOf(1, 7)] }, withCap('profile rbd')))
  })

  it('have a limited number and size of subsystems', () => {
    const named = (nqn: string) => ({ ...subsystemOf(1, 0, []), nqn })
    const room = SUBSYSTEMS_BYTES_MAX - toBytes((w) => w.array([named('')], encodeSubsystem)).length
    assert.ok(isRefused({ subsystems: [named('n'.repeat(room + 1))] }))
    assert.ok(!isRefused({ subsystems: [named('n'.repeat(room))] }))
    assert.ok(!isRefused({ subsystems: Array.from({ length: SUBSYSTEMS_MAX }, (_, i) => named(String(i))) }))
    assert.ok(isRefused({ subsystems: [named('one more')], sequence: side.gateway(1).nextBeacon().sequence }))
  })

  it('can be joined by 14 others', () => {
    const create = (n: number): number =>
      side.command({ prefix: 'nvme-gw create', id: `gw${n}`, ...GROUP }).code
    for (let n = 3; n <= ANA_GROUPS_MAX; n++) assert.equal(create(n), 0)
    assert.equal(create(ANA_GROUPS_MAX + 1), -22)
  })

  it('keep a deleted one, with a warning, until its ANA group is empty', async () => {
    await side.take(gatewayCommand('delete', { id: 'gw1' }))
    await run(side, [2], 20)
    assert.deepEqual([side.gateway(2).served, checks(side)], [[1, 2], []])
    await run(side, [2], 5)
    assert.deepEqual(checks(side), ['NVMEOF_GATEWAY_DELETING'])
    await side.take({ _tag: 'Export', n: 2, subsystems: [subsystemOf(2, 0, [2])] })
    await run(side, [2], 6)
    assert.deepEqual([side.gateway(2).served, checks(side)], [[2], ['NVMEOF_SINGLE_GATEWAY']])
  })

  it('are left alone if a newer monitor has written their map', async () => {
    side.harness.commit([
      put('nvmeofgw', '99', Buffer.from([9, 9, 0, 0, 0, 0])),
      putU64('nvmeofgw', 'last_committed', 99n),
    ])
    await run(side, [1, 2], 5)
    assert.equal(side.command({ prefix: 'nvme-gw create', id: 'gw3', ...GROUP }).code, -95)
    assert.equal(side.harness.state.lastCommitted, 99n)
  })
})

describe('the ANA group of a dead NVMe-oF gateway, which another location serves', () => {
  for (const [version, expected] of [
    ['20.2.4', '2 | 1,3'],
    ['20.2.5', '1,2 | 3'],
  ] as const)
    it(`${version === '20.2.4' ? 'stays there' : 'returns when a gateway of its own location does'} in ${version}`, async () => {
      const side = new OurSide({ monclave_ceph_version: `ceph version ${version} (0) tentacle (stable)` })
      for (const [n, location] of [
        [1, 'east'],
        [2, 'east'],
        [3, 'west'],
      ] as const) {
        await side.take(gatewayCommand('create', { id: `gw${n}` }))
        await side.take(gatewayCommand('set-location', { id: `gw${n}`, location }))
        await side.take({ _tag: 'Start', n })
      }
      await run(side, [1, 2, 3], 40)
      await run(side, [3], 40)
      await side.take({ _tag: 'Start', n: 2 })
      await run(side, [2, 3], 60)
      assert.equal(served(side).replace(/.*? \| /, ''), expected)
    })
})

it('a group of NVMe-oF gateways makes no epoch while all locations are healthy', async () => {
  const side = new OurSide({ monclave_ceph_version: 'ceph version 20.2.5 (0) tentacle (stable)' })
  for (const [n, location] of [
    [1, 'east'],
    [2, 'west'],
  ] as const) {
    await side.take(gatewayCommand('create', { id: `gw${n}` }))
    await side.take(gatewayCommand('set-location', { id: `gw${n}`, location }))
    await side.take({ _tag: 'Start', n })
  }
  await run(side, [1, 2], 40)
  const epoch = (): bigint => side.harness.context.store.u64('nvmeofgw', 'last_committed')
  const before = epoch()
  await run(side, [1, 2], 40)
  assert.ok(before > 0n)
  assert.equal(epoch(), before)
})

it('a beacon of an NVMe-oF gateway that is truncated, or has an unknown availability, is not decoded', () => {
  const raw = encodeMessage(beaconOf(1), { tid: 0n })
  for (let length = 0; length < raw.front.length; length++)
    assert.ok(E.isLeft(decodeMessage({ ...raw, front: raw.front.subarray(0, length) })))
  raw.front.writeUInt32LE(3, raw.front.length - 12)
  assert.ok(E.isLeft(decodeMessage(raw)))
})

describe('NVMe-oF gateways under random faults and commands', () => {
  for (const seed of [1, 2])
    it(`never write for the same ANA group, and all recover: seed ${seed}`, async () => {
      const side = new OurSide()
      let count = 0
      for (const step of drawSteps(new Random(seed), side.gateways)) {
        // The specification assumes that a gateway reports its clients, and that the group is not removed.
        if (step._tag === 'Export' && step.subsystems[0]?.namespaces[0]?.anaGroupId !== 1) continue
        if (
          step._tag === 'Command' &&
          step.fields['prefix'] === 'nvme-gw delete' &&
          step.fields['id'] === 'gw1'
        )
          continue
        await side.take(step)
        const { blocklist, draft } = side
        const writes = [...side.gateways.values()].flatMap((one) =>
          blocklist.includes(gatewayClient(one.n, one.run)) || !draft.member(`gw${one.n}`) ? [] : one.served,
        )
        assert.equal(new Set(writes).size, writes.length, `step ${count}: ${served(side)}`)
        if (++count === 600) break
      }
      const numbers = [...side.gateways.keys()]
      for (const n of numbers) {
        for (const verb of ['create', 'enable']) await side.take(gatewayCommand(verb, { id: `gw${n}` }))
        await side.take({ _tag: 'Start', n })
      }
      for (const location of ['east', 'west']) await side.take(gatewayCommand('disaster-clear', { location }))
      await run(side, numbers, 40)
      for (const n of numbers)
        assert.ok(
          side.gateway(n).served.includes(1 + (side.draft.member(`gw${n}`)?.gateway.ownAnaGroup ?? NaN)),
          served(side),
        )
    })
})
