/** What a monitor finds in the store of a restored backup; test/ceph/toolkit/backup/restore.test.ts has the whole command, with an OSD. */
import assert from 'node:assert/strict'
import { removeMon } from '#ceph/map/mon-map/edit.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { put, putU64, transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { newMonMapOps } from '#monitor/quorum/monmap/injected-monmap.ts'
import { epochOps, osdmapSourceOf } from '#toolkit/backup/history.ts'
import { joinHistories } from '#toolkit/backup/preflight.ts'
import { renewalOps } from '#toolkit/backup/renew.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import { freshGateways, GROUP } from '#tools/harness/service/gateways.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const AHEAD = 10_000n

const u64s = (store: StoreView, key: string): readonly bigint[] =>
  ['osdmap', 'mdsmap', 'mgr', 'kv', 'monmap', 'paxos'].map((prefix) => store.u64(prefix, key))

describe('the store of a restored backup', () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  let backup: StoreView
  let firstMonmap: MonMap

  const create = (pool: string): number => quorum.ask(0, { prefix: 'osd pool create', pool, pg_num: 1 }).code
  const stateOf = (index: number): ReturnType<SimulatedQuorum['mon']>['state'] => quorum.mon(index).state

  before(() => {
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    create('older')
    quorum.ask(0, { prefix: 'config-key set', key: 'kept', val: 'yes' })
    quorum.wait(1000)
    firstMonmap = stateOf(0).monmap
    backup = quorum.mon(0).disk.crash(quorum.random)
    create('newer')
    quorum.wait(1000)
  })

  it('has its NVMe-oF gateways, with a newer epoch, although a vault keeps only their last map', () => {
    const gateways = freshGateways()
    for (const id of ['a', 'b']) gateways.command({ prefix: 'nvme-gw create', id, ...GROUP })
    const [before] = gateways.state.map.groups.values()
    const replica = new Replica()
    replica.applyOps(
      [...gateways.context.store.range('nvmeofgw')].map(([key, value]) => put('nvmeofgw', key, value)),
    )
    assert.deepEqual(
      replica.ops().map(({ key }) => key),
      ['3', 'first_committed', 'last_committed'],
    )
    const ops = renewalOps(backup.apply(transactionOf(replica.ops())), {
      history: joinHistories({ name: 'backup', store: backup }, [], false),
      ...{ awaited: [], absent: new Map<number, number>(), held: [], fsMap: undefined },
      ...{ names: ['a'], lostOutsideMonmap: [], otherStores: [], isOfVault: true, nowMs: 0 },
    })
    gateways.commit(ops.filter(({ prefix }) => prefix === 'nvmeofgw'))
    assert.deepEqual([...gateways.state.map.groups.values()], [{ ...before, epoch: 2 + Number(AHEAD) }])
  })

  it('lets its monitor continue alone, with the newest osdmap and with higher versions of everything else', () => {
    const { services, store: newest } = stateOf(0)
    const { map } = services.osdmap
    const history = joinHistories({ name: 'backup', store: backup }, [osdmapSourceOf(newest, 'osd.0')], false)
    const epochs = [...epochOps(history)].flat()
    for (const index of [0, 1, 2]) quorum.crash(index)
    // A value that was accepted and not committed, which would bring the old osdmap back.
    const next = backup.u64('paxos', 'last_committed') + 1n
    const undo = transactionBytes(transactionOf([putU64('osdmap', 'last_committed', 2n)]))
    const interrupted = backup.apply(
      transactionOf([put('paxos', next.toString(), undo), putU64('paxos', 'pending_v', next)]),
    )
    const { maxGlobalId } = services.auth
    const findings = {
      history,
      awaited: [],
      absent: new Map<number, number>(),
      held: [],
      fsMap: services.mdsmap.map,
    }
    const ops = renewalOps(interrupted, {
      ...findings,
      names: ['a'],
      lostOutsideMonmap: [],
      otherStores: [],
      isOfVault: false,
      nowMs: 0,
    })
    const store = interrupted.apply(transactionOf([...epochs, ...ops]))
    const [epoch, ...others] = u64s(store, 'last_committed')
    assert.equal(epoch, BigInt(map.epoch))
    assert.deepEqual(
      others,
      u64s(backup, 'last_committed')
        .slice(1)
        .map((version) => version + AHEAD),
    )

    quorum.start(0, store)
    quorum.until(() => quorum.isQuorum(0))
    const { services: restored } = stateOf(0)
    assert.deepEqual([...restored.osdmap.map.poolNames.values()], ['older', 'newer'])
    assert.equal(restored.auth.maxGlobalId >= maxGlobalId + 1_000_000n, true)
    assert.equal(restored.mdsmap.map.epoch, Number(restored.mdsmap.lastCommitted))
    assert.equal(quorum.ask(0, { prefix: 'config-key get', key: 'kept' }).data, 'yes')
    assert.equal(create('newest'), 0)
  })

  it('is copied by a newly created monitor', () => {
    quorum.crash(0)
    const store = quorum.mon(0).disk.crash(quorum.random)
    const both = removeMon(firstMonmap, 'c')
    const added = newMonMapOps(both, store.u64('monmap', 'last_committed') + 1n)
    quorum.start(0, store.apply(transactionOf(added)))
    quorum.startEmpty(1)
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.wait(1000)
    const [own, copy] = [0, 1].map((index) => u64s(stateOf(index).store, 'last_committed'))
    assert.deepEqual(copy, own)
    assert.deepEqual([...stateOf(1).services.osdmap.map.poolNames.values()], ['older', 'newer', 'newest'])
  })
})
