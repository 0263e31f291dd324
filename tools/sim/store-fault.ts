/**
 * Faults of stores. A store that is wiped, damaged or emptied for a sync must lose no acknowledged write. A store that is rolled back or
 * cloned begins a second history, which must be refused and reported.
 */
import assert from 'node:assert/strict'
import { addMon, monInfo, withOnlyMons } from '#ceph/map/mon-map/edit.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { type Op, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { injectOps } from '#daemon/start/monmap-file.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import { readHistory } from '#monitor/quorum/admission/history.ts'
import { minIntact } from '#monitor/quorum/admission/intact.ts'
import { abstentionOp, readAbstention } from '#monitor/quorum/admission/marker.ts'
import { addrsOf } from '../harness/simulated/simulated-peer.ts'
import type { FaultRun } from './fault-run.ts'
import { mkfs } from './system/keys.ts'
import type { Monitor } from './system/monitor.ts'

const MONITORS_MAX = 5
/** Longer than an election under Ceph's timers. */
const ELECTION_MS = 12_000

const versionOf = (store: StoreView): bigint => store.u64('paxos', 'last_committed')
const withOps = (store: StoreView, ops: readonly Op[]): StoreView => store.apply(transactionOf(ops))
const without = (mons: readonly Monitor[], ...others: readonly Monitor[]): Monitor[] =>
  mons.filter((mon) => !others.includes(mon))

const isIntact = ({ disk: { synced, current } }: Monitor): boolean =>
  [synced, current].every(
    (store) => versionOf(store) > 0n && readAbstention(store) === undefined && !isSyncIncomplete(store),
  )

/** Ends the faults, and waits until all monitors are in the quorum, with intact stores. */
export const untilIntact = async (run: FaultRun, also = (): boolean => true): Promise<void> => {
  run.endFaults()
  const hasMonmap = ({ disk }: Monitor): boolean =>
    disk.synced.u64('monmap', 'last_committed') === BigInt(run.monmap.epoch)
  await run.untilWhole(() => run.members.every((mon) => isIntact(mon) && hasMonmap(mon)) && also())
}

const replaceStore = (run: FaultRun, mon: Monitor, store: StoreView): void => {
  mon.crash()
  run.rules.disks.recordLoss(mon)
  mon.disk.replace(store)
}

/** Commits at least `count` versions. */
const commit = async (run: FaultRun, mon: Monitor, count: number): Promise<void> => {
  for (let i = 0; i < count; i++)
    assert.equal(
      (await run.cluster.ask(mon, { prefix: 'config-key set', key: 'filler', val: `${i}` })).result,
      0,
    )
}

/** As many monitors as a quorum can do without. */
const minorityWithout = ({ members, random }: FaultRun, victim: Monitor): readonly Monitor[] =>
  random.shuffled(without(members, victim)).slice(0, members.length - minQuorum(members.length))

/** With the founders' monmap, a recreated monitor is safe only if every peer knows that it is not a late founder. */
const maySeemNew = (run: FaultRun, victim: Monitor): boolean =>
  run.cluster.settings.founders === 1 ||
  without(run.members, victim).some(
    (mon) => !isIntact(mon) || readHistory(mon.disk.synced).absentFounders.includes(victim.name),
  )

/** The victim loses writes, unless too few intact stores would be left. `earlier` is what a damaged log leaves of its store. */
const loseWrites = (run: FaultRun, victim: Monitor, earlier: StoreView): void => {
  const { members, cluster, random } = run
  if (without(members, victim).filter(isIntact).length < minIntact(members.length)) return
  const how = random.pick(['recreated', 'damaged', 'emptied by sync_force', 'created as a founder'] as const)
  victim.crash()
  const stores = {
    recreated: mkfs(run.monmap),
    damaged: withOps(earlier, [abstentionOp('damaged')]),
    'emptied by sync_force': withOps(victim.disk.current, [putU64('mon_sync', 'force_sync', 1n)]),
    'created as a founder': maySeemNew(run, victim) ? mkfs(run.monmap) : cluster.firstStore,
  }
  cluster.note(`the store of mon.${victim.name} is ${how}`)
  replaceStore(run, victim, stores[how])
}

/** Starts a new monitor, and kills it a few times while it syncs. */
const addInterrupted = async (run: FaultRun, mon: Monitor): Promise<void> => {
  const { cluster, random } = run
  replaceStore(run, mon, mkfs(run.monmap))
  mon.start()
  for (let kills = random.below(3); kills > 0; kills--) {
    const version = versionOf(mon.disk.synced) + BigInt(random.below(8))
    await cluster.waitFor(() => versionOf(mon.disk.synced) > version, random.pick([200, 3000]))
    mon.crash()
    mon.start()
  }
  await untilIntact(run, () => run.members.includes(mon))
}

const grow = async (run: FaultRun): Promise<void> => {
  const [mon] = without(run.cluster.mons.slice(0, MONITORS_MAX), ...run.members)
  if (mon === undefined) return
  await untilIntact(run)
  await addInterrupted(run, mon)
}

const assertRefused = async (run: FaultRun, member: Monitor, refused: readonly Monitor[]): Promise<void> => {
  const stores = refused.map(({ disk }) => disk.current)
  for (const mon of refused) mon.start()
  await run.write(1000)
  await run.pass(2 * ELECTION_MS)
  const health = (await run.cluster.ask(member, { prefix: 'health', detail: 'detail' })).data.toString()
  assert.deepEqual(
    refused.map(({ disk, state }) => [versionOf(disk.current), state.quorum.ranks]),
    stores.map((store) => [versionOf(store), []]),
    'OneHistoryInQuorum: a monitor with another history has joined or synced',
  )
  for (const { name } of refused) assert.match(health, new RegExp(`mon\\.${name} at .* has another history`))
}

export const OF_STORES = {
  grow,

  /** At any moment, whatever else is broken. */
  forget: async (run, victim) => {
    const earlier = victim.disk.synced
    await run.write(run.random.below(1500))
    loseWrites(run, victim, earlier)
    run.start(victim)
  },

  /** A minority misses some writes. Then the victim loses them too, and the only monitors that have them are away. */
  forgetBesideLagging: async (run, victim) => {
    const { random, cluster } = run
    await untilIntact(run)
    const [earlier, lagging] = [victim.disk.synced, minorityWithout(run, victim)]
    for (const mon of lagging) mon.crash()
    await commit(run, victim, 1)
    await run.write(random.below(1000))
    loseWrites(run, victim, earlier)
    if (random.chance(0.5)) cluster.partition(victim, ...lagging)
    else for (const mon of without(run.members, victim)) mon.crash()
    for (const mon of [victim, ...lagging]) run.start(mon)
    await run.pass(random.below(ELECTION_MS))
  },

  /** A monitor is removed, may return with its old store, and is then created again under its name. */
  reuseName: async (run, any) => {
    const { cluster, random } = run
    if (run.members.length < 3) return grow(run)
    await untilIntact(run)
    const victim = random.pick([any, cluster.mon(0)])
    if (random.chance(0.5)) victim.crash()
    await cluster.ask(random.pick(without(run.members, victim)), { prefix: 'mon rm', name: victim.name })
    await untilIntact(run)
    // The real program does not start with a monmap that lacks it.
    if (!victim.up && victim.state.monmap.mons.has(victim.name) && random.chance(0.5)) victim.start()
    await run.write(random.below(1000))
    cluster.coverage.reach('a name is reused')
    await addInterrupted(run, victim)
  },

  /** The victim syncs from a monitor that is itself behind, and that begins its own sync between two chunks. */
  chainSyncs: async (run, victim) => {
    const { cluster, random } = run
    if (run.members.length < MONITORS_MAX) return grow(run)
    await untilIntact(run)
    const [provider, source] = random.shuffled(without(run.members, victim))
    assert.ok(provider && source)
    for (const mon of [victim, provider]) {
      mon.crash()
      await commit(run, source, 5 + random.below(20))
    }
    for (const mon of run.members) mon.crash()
    for (const mon of [victim, provider]) mon.start()
    await cluster.waitFor(() => provider.state.sync.providers.size > 0, ELECTION_MS)
    await cluster.wait(random.below(30))
    victim.stop()
    source.start()
    if (await cluster.waitFor(() => provider.state.phase === 'synchronizing', ELECTION_MS))
      if (victim.state.phase === 'synchronizing') cluster.coverage.reach('a provider begins its own sync')
    if (random.chance(0.7)) source.crash()
    await run.pass(random.below(2000))
    victim.resume()
    await run.pass(random.below(2000))
    victim.crash()
    victim.start()
  },

  /** The victim's machine is reset to a snapshot, and continues with a lagging minority. The operator recreates the other monitors. */
  rollBack: async (run, victim) => {
    const { random } = run
    await untilIntact(run)
    const [snapshot, lagging] = [victim.disk.synced, minorityWithout(run, victim)]
    const others = without(run.members, victim, ...lagging)
    for (const mon of lagging) mon.crash()
    await commit(run, victim, 4 + random.below(20))
    for (const mon of run.members) mon.crash()
    await run.pass(2000)
    victim.disk.replace(snapshot)
    const newest = lagging
      .map(({ disk }) => disk.current)
      .reduce((a, b) => (versionOf(b) > versionOf(a) ? b : a), snapshot)
    run.beginTimeline(newest, versionOf(newest), -Infinity)
    for (const mon of others) mon.hasOtherHistory = true
    for (const mon of [victim, ...lagging]) mon.start()
    await commit(run, victim, 1 + random.below(30))
    await assertRefused(run, victim, others)
    for (const mon of others) {
      replaceStore(run, mon, mkfs(run.monmap))
      mon.hasOtherHistory = false
    }
    await untilIntact(run)
  },

  /** Copies of the victim's store get their own monmap, and run at addresses that are in the mon_host of the original monitors. */
  clone: async (run, victim) => {
    const { cluster, random } = run
    await untilIntact(run)
    const { monmap, members } = run
    const clones = cluster.mons.slice(MONITORS_MAX, MONITORS_MAX + random.pick([1, 2]))
    const bothMaps = clones.reduce(
      (map, { name, index }) => addMon(map, monInfo(name, addrsOf(index))),
      monmap,
    )
    const ownMap = withOnlyMons(
      bothMaps,
      clones.map(({ name }) => name),
    )
    for (const mon of random.pick([[victim], members])) mon.crash()
    for (const mon of clones) {
      mon.hasOtherHistory = true
      mon.disk.replace(withOps(victim.disk.current, injectOps(victim.disk.current, ownMap)))
      mon.start()
    }
    if (random.chance(0.5)) run.startAll()
    await commit(run, random.pick(clones), 1 + random.below(20))
    for (const mon of members) mon.crash()
    victim.start()
    await run.pass(ELECTION_MS)
    assert.equal(
      run.monmap.epoch,
      monmap.epoch,
      `CloneIsIgnored: mon.${victim.name} has adopted the monmap of a clone`,
    )
    assert.ok(victim.up, `CloneIsIgnored: mon.${victim.name} has exited: ${victim.exited}`)
    await untilIntact(run)
    for (const mon of clones) mon.crash()
  },
} satisfies Record<string, (run: FaultRun, victim: Monitor) => Promise<void>>
