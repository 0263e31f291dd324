/** The procedures of ../harness/procedures.ts on a simulated cluster, between its faults. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { injectOps } from '#daemon/start/monmap-file.ts'
import { loadMonmap } from '#monitor/start.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { decoded } from '../harness/decoded.ts'
import { type Deployment, MACHINE_NAMES, type MonitorView } from '../harness/deployment.ts'
import { Operator, printMsgr2Addr } from '../harness/procedures.ts'
import { addrsOf } from '../harness/simulated/simulated-peer.ts'
import type { FaultRun } from './fault-run.ts'
import { untilIntact } from './store-fault.ts'
import { mkfs } from './system/keys.ts'
import type { Monitor } from './system/monitor.ts'
import { secondPlace } from './world.ts'

const PATIENCE_MS = 120_000
const POLL_MS = 100
/** Longer than a lease. */
const DOWNTIME_MS = 2000

const versionOf = (store: StoreView): bigint => store.u64('paxos', 'last_committed')

const viewOf = ({ up, state: { monmap, quorum } }: Monitor): MonitorView | undefined =>
  up
    ? {
        quorum: quorum.ranks.map((rank) => monmap.ranks[rank] ?? '').toSorted(),
        epoch: monmap.epoch,
        mons: Object.fromEntries(
          [...monmap.mons].map(([name, mon]) => [name, printMsgr2Addr(mon.publicAddrs)]),
        ),
      }
    : undefined

const deploymentOf = (run: FaultRun): Deployment => {
  const { cluster } = run
  const monOf = (name: string): Monitor => cluster.mon(MACHINE_NAMES.indexOf(name))
  const ask = async (at: string, fields: Readonly<Record<string, string>>): Promise<Buffer> => {
    const { result, text, data } = await cluster.ask(monOf(at), fields)
    assert.equal(result, 0, text)
    return data
  }
  const offline = (change: () => void): Promise<void> => {
    change()
    return Promise.resolve()
  }
  return {
    addrsOf: (name, hasMoved) => addrsOf(hasMoved ? secondPlace(monOf(name).index) : monOf(name).index),
    start: (names) => offline(() => names.forEach((name) => monOf(name).start())),
    stop: async (names, how) => {
      const mons = names.map(monOf)
      for (const mon of mons)
        if (how === 'kill') mon.crash()
        else mon.shutdown()
      await cluster.until(() => mons.every(({ up }) => !up))
    },
    extract: (name) => Promise.resolve(getOrThrow(loadMonmap(monOf(name).disk.current))),
    inject: (name, map) =>
      offline(() => {
        const { disk } = monOf(name)
        disk.replace(disk.current.apply(transactionOf(injectOps(disk.current, map))))
        run.rules.expectInjected(getOrThrow(loadMonmap(disk.current)).epoch)
      }),
    create: (name, map) =>
      offline(() => {
        const mon = monOf(name)
        run.rules.disks.recordLoss(mon)
        mon.disk.replace(mkfs(map))
        mon.hasOtherHistory = false
      }),
    // A simulated disk has keys, but no files for a tool to rewrite.
    runTool: () => Promise.resolve(),
    getMonmap: async (at) => decoded(decodeMonMap, await ask(at, { prefix: 'mon getmap' })),
    command: async (at, prefix, fields) => (await ask(at, { prefix, ...fields })).toString(),
    viewOf: (name) => {
      const mon = monOf(name)
      // The real program restarts by itself.
      if (mon.exited?.includes('other addresses') === true) mon.start()
      return Promise.resolve(viewOf(mon))
    },
    waitFor: async (holds) => {
      for (const endMs = cluster.now + PATIENCE_MS; cluster.now < endMs;) {
        if (await holds()) return true
        await run.pass(POLL_MS)
      }
      return false
    },
    wait: (ms) => run.pass(ms),
    abandon: async (lost, survivors) => {
      await run.pass(DOWNTIME_MS)
      const stores = survivors.map((name) => monOf(name).disk.current)
      const newest = stores.reduce((a, b) => (versionOf(b) > versionOf(a) ? b : a))
      run.beginTimeline(newest, versionOf(newest), -Infinity)
      for (const name of lost) monOf(name).hasOtherHistory = true
    },
    note: (text) => cluster.note(text),
  }
}

const operators = new WeakMap<FaultRun, Operator>()

/** Ends the faults, and performs a procedure. */
export const performProcedure = async (run: FaultRun): Promise<void> => {
  const { cluster, random } = run
  await untilIntact(run)
  const operator =
    operators.get(run) ??
    new Operator(
      deploymentOf(run),
      random,
      run.members.map(({ name }) => name),
    )
  operators.set(run, operator)
  await operator.performAny()
  run.rules.monmaps.beginWith(expectDefined(cluster.leader(), 'a leader').state.monmap)
  await untilIntact(run)
}
