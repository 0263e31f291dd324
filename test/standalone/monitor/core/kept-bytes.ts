/** Operations that do not grow a cluster's state. Run as a child process, this file measures the memory that monitors retain after them. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { countUpOsds } from '#ceph/map/osd-map/osd-map.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { liveBytes, pinningViews } from '#tools/harness/live-bytes.ts'
import { bootAt, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedManagers } from '#tools/harness/simulated/simulated-manager.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { MANAGER_SUBSCRIPTIONS, managerReport } from '#tools/light/manager-message.ts'
import { startWithMap } from './start-with-map.ts'

const OSDS = 16
const LARGE = 'x'.repeat(60_000)
const SURE = { yes_i_really_mean_it: true }

type Operation = (quorum: SimulatedQuorum, i: number) => void

/** Each in a session of its own, at the leader and at the peon in turn. */
const commands =
  (all: (i: number) => readonly Readonly<Record<string, unknown>>[]): Operation =>
  (quorum, i) => {
    // Only the replies to a client with a nonce are remembered.
    const client = quorum.client(i % 2, { addrs: [{ ...adminPeer(1).socketAddr, nonce: i + 1 }] })
    for (const fields of all(i)) {
      const tid = client.command(fields)
      quorum.until(() => client.replies(tid).length > 0)
      const { result, text } = expectDefined(client.replies(tid)[0], 'a reply')
      assert.equal(result, 0, text)
    }
    quorum.leave(client)
  }

const leaveAll = (quorum: SimulatedQuorum): void => {
  quorum.wait(100)
  for (const mon of quorum.mons) for (const client of mon.clients.values()) quorum.leave(client)
}

export const OPERATIONS: Readonly<Record<string, Operation>> = {
  'small values': commands((i) => [{ prefix: 'config-key set', key: 'k', val: `${i}` }]),
  'large values': commands((i) => [{ prefix: 'config-key set', key: 'k', val: `${i}${LARGE}` }]),
  keys: commands((i) => [
    { prefix: 'auth get-or-create', entity: `client.c${i}`, caps: ['mon', 'allow r'] },
    { prefix: 'auth rm', entity: `client.c${i}` },
  ]),
  options: commands((i) => [
    { prefix: 'config set', who: `osd.${i}`, name: 'osd_max_backfills', value: '2' },
    { prefix: 'config rm', who: `osd.${i}`, name: 'osd_max_backfills' },
  ]),
  'log lines': commands((i) => [{ prefix: 'log', logtext: [`line ${i}`] }]),
  mutes: commands((i) => [
    { prefix: 'health mute', code: `CODE_${i}`, sticky: true },
    { prefix: 'health unmute', code: `CODE_${i}` },
  ]),
  pools: commands((i) => [
    { prefix: 'osd pool create', pool: `p${i}`, pg_num: 32 },
    { prefix: 'osd pool rm', pool: `p${i}`, pool2: `p${i}`, yes_i_really_really_mean_it: true },
  ]),
  'changes of weights': commands((i) => [
    { prefix: 'osd crush reweight', name: `osd.${i % OSDS}`, weight: 1 + i / 1000 },
    { prefix: 'osd reweight', id: i % OSDS, weight: 1 - i / 1000 },
  ]),
  'changes of the fsmap': commands((i) => [
    { prefix: 'fs flag set', flag_name: 'enable_multiple', val: `${i % 2 === 0}`, ...SURE },
  ]),
  reads: commands(() => ['status', 'osd dump', 'auth ls', 'config dump'].map((prefix) => ({ prefix }))),
  'restarts of OSDs': (quorum, i) => {
    const map = () => quorum.mon(0).state.services.osdmap.map
    const osd = i % OSDS
    commands(() => [{ prefix: 'osd down', ids: [`${osd}`] }])(quorum, i)
    quorum.client(i % 2, osdPeer(osd)).send(bootAt(map().epoch, osd))
    quorum.until(() => countUpOsds(map()) === OSDS)
  },
  'failovers of managers': (quorum, i) => {
    commands(() => [{ prefix: 'mgr fail' }, { prefix: 'osd blocklist clear' }])(quorum, i)
    new SimulatedManagers(quorum).activate('x', BigInt(i + 1))
    quorum.client(0).send(managerReport(OSDS))
  },
  subscribers: (quorum, i) => {
    const client = quorum.client(i % 2)
    for (const name of ['config', 'monmap', 'osdmap', ...MANAGER_SUBSCRIPTIONS]) client.subscribe(name, 0n)
  },
  elections: (quorum) => {
    quorum.crash(1)
    quorum.start(1)
    quorum.until(() => quorum.isQuorum(0, 1))
  },
}

/** Without their stores, which a simulation has in memory. */
const statesAfter = (operation: Operation, count: number): MonitorState[] => {
  const quorum = new SimulatedQuorum({
    size: 2,
    seed: 1,
    writeMsMax: [4, 4],
    options: { mon_allow_pool_delete: 'true' },
  })
  startWithMap(quorum, largeMap(OSDS, 0))
  quorum.until(() => quorum.isQuorum(0, 1) && quorum.mon(0).state.areServicesActive)
  for (let i = 0; i < count; i++) {
    operation(quorum, i)
    leaveAll(quorum)
  }
  quorum.wait(10_000)
  return quorum.mons.map((mon) => {
    const { state } = mon
    return { ...state, store: StoreView.empty }
  })
}

/** `bytes` is what is freed with the states, so it includes the caches whose keys are parts of them. */
const measure = async (operation: Operation, count: number) => {
  const states = statesAfter(operation, count)
  const replies = states.reduce((sum, state) => sum + state.replies.byId.size, 0)
  const views = pinningViews(states)
  // Caches of the last result must not refer to these states.
  statesAfter(operation, 1)
  const before = await liveBytes()
  states.length = 0
  return { bytes: before - (await liveBytes()), answers: replies, views }
}

export type Measured = Awaited<ReturnType<typeof measure>>

if (process.argv[1] === import.meta.filename)
  process.on('message', ([name, count]: readonly [string, number]) => {
    void measure(expectDefined(OPERATIONS[name], name), count).then((measured) => process.send?.(measured))
  })
