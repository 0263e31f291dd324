/**
 * A lasting fault that Ceph tolerates, and then a second failure or an operator's step. The cluster must be no worse off than with Ceph's
 * monitors, whose quorum keeps the faulty one. The rules, by the names in their messages:
 *
 * - `StaysACopy`: the faulty monitor never empties its store, unless it was down or its disk hung.
 * - `SyncFinishes`: in that case, it empties its store only once.
 * - `IsAMember`: each running monitor is in the quorum, and gets every committed value.
 * - `RestartsAreAllowed`: `mon ok-to-stop` allows each restart of a rolling upgrade.
 * - `NoOutage`: after one more monitor has stopped, a write succeeds.
 * - `StretchHeals`: when a lost site is back, stretch mode becomes healthy again.
 * - `RolledBackWritesAreKept`: if all other stores are rolled back, the next quorum has what the faulty monitor has committed.
 */
import assert from 'node:assert/strict'
import { isDisallowedLeader } from '#ceph/map/mon-map/mon-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { newOsd } from './daemon.ts'
import type { FaultRun } from './fault-run.ts'
import { applyFault, type LastingFault } from './lasting-fault.ts'
import { DATA_SITES, siteOf } from './stretch-setup.ts'
import type { Monitor } from './system/monitor.ts'

/**
 * The time that each rule allows. Over a faulty link, TCP's retransmissions can take many seconds. A slow monitor's store sync in
 * small chunks, an election and the first commits take `syncs` of its fsyncs.
 */
const PATIENCE = { disk: 10_000, syncs: 40, link: 90_000 }
/** A disk with fsyncs of this length stalls, and one with the shorter ones is only slow. */
const SYNC_MS = { stalling: 1500, slow: [150, 300] }
const FLAP_MS = 1500
const WRITE_PAUSE_MS = 300
const FULL_SYNC_MS = 120_000

interface Scene {
  readonly run: FaultRun
  readonly victim: Monitor
  readonly fault: LastingFault
}

const patienceMs = ({ fault }: Scene): number =>
  fault.kind === 'slowDisk' ? PATIENCE.disk + PATIENCE.syncs * fault.ms : PATIENCE.link

const versionOf = ({ disk }: Monitor): bigint => disk.current.u64('paxos', 'last_committed')
const isMember = ({ up, state }: Monitor): boolean => up && state.quorum.ranks.length > 0
const healthyOf = ({ run, victim }: Scene): readonly Monitor[] =>
  run.members.filter((mon) => mon.up && mon !== victim)

/** Whether a monitor other than `lost` may lead. Neither the tiebreaker nor a site that is marked down may, with Ceph's monitors too. */
const leavesLeader = (scene: Scene, lost: readonly Monitor[]): boolean =>
  scene.run.members.some(
    (mon) =>
      mon.up &&
      !lost.includes(mon) &&
      healthyOf(scene).every(({ state }) => !isDisallowedLeader(state.monmap, mon.name)),
  )

/** Writes a few times a second until `holds`, but no longer than `ms`; returns whether it holds. */
const writeUntil = async ({ run }: Scene, holds: () => boolean, ms: number): Promise<boolean> => {
  for (const endMs = run.cluster.now + ms; !holds() && run.cluster.now < endMs;) {
    await run.write(1)
    await run.cluster.wait(WRITE_PAUSE_MS)
  }
  return holds()
}

const writeFor = (scene: Scene, ms: number): Promise<boolean> => writeUntil(scene, () => false, ms)

const demand = async (scene: Scene, rule: string, holds: () => boolean): Promise<void> =>
  assert.ok(
    await writeUntil(scene, holds, patienceMs(scene)),
    `${rule} is violated under ${JSON.stringify(scene.fault)}`,
  )

/** Checks the rules that hold after every event. */
const demandService = async (scene: Scene): Promise<void> => {
  const { run } = scene
  await run.cluster.wait(WRITE_PAUSE_MS)
  await run.pass(1)
  const { length } = run.acknowledged
  await demand(scene, 'NoOutage', () => run.acknowledged.length > length)
  const running = run.members.filter(({ up }) => up)
  const newest = running.map(versionOf).reduce((a, b) => (a > b ? a : b))
  await demand(scene, 'IsAMember', () => running.every((mon) => isMember(mon) && versionOf(mon) >= newest))
}

const stop = async ({ run }: Scene, mon: Monitor): Promise<void> => {
  mon.shutdown()
  await run.cluster.until(() => !mon.up)
}

const awaitConsent = async (scene: Scene, { name }: Monitor): Promise<void> => {
  const { cluster, random } = scene.run
  for (const endMs = cluster.now + patienceMs(scene); ; await writeFor(scene, 500)) {
    const { result, text } = await cluster.ask(random.pick(healthyOf(scene)), {
      prefix: 'mon ok-to-stop',
      ids: [name],
    })
    if (result === 0) return
    assert.ok(cluster.now < endMs, `RestartsAreAllowed is violated: ${text}`)
  }
}

/** Each returns how often the victim may have emptied its store. */
const EVENTS = {
  /** In stretch mode, the lost monitor is the other one at the victim's site, if there is one. */
  peerIsLost: async (scene) => {
    const { run, victim } = scene
    const peers = run.random.shuffled(healthyOf(scene)).filter((peer) => leavesLeader(scene, [peer]))
    const peer = peers.find(({ state }) => siteOf(state) === siteOf(victim.state)) ?? run.random.pick(peers)
    if (run.random.chance(0.5)) peer.crash()
    else await stop(scene, peer)
    await demandService(scene)
    await writeFor(scene, 6000)
    return 0
  },

  rollingRestart: async (scene) => {
    const { run } = scene
    for (const mon of run.random.shuffled(run.members)) {
      if (!leavesLeader(scene, [mon])) continue
      await awaitConsent(scene, mon)
      await stop(scene, mon)
      await demandService(scene)
      run.start(mon)
      await demandService(scene)
      await writeFor(scene, run.random.pick([1000, 6000]))
    }
    return Infinity
  },

  /** The victim's disk hangs until its values are trimmed. It is then needed for a moment, while a peer restarts. */
  restartDuringSync: async (scene) => {
    const { run, victim } = scene
    const peer = run.random.pick(healthyOf(scene).filter((mon) => leavesLeader(scene, [mon])))
    const { syncMs } = victim.disk
    victim.disk.syncMs = Infinity
    await writeUntil(scene, () => peer.state.paxos.stored.firstCommitted > versionOf(victim) + 20n, 90_000)
    await stop(scene, peer)
    await run.cluster.wait(1000)
    victim.disk.syncMs = syncMs
    await run.cluster.waitFor(() => victim.state.phase === 'synchronizing', 5000)
    run.start(peer)
    await writeUntil(scene, () => victim.state.phase !== 'synchronizing', 60_000)
    return 1
  },

  /** A site other than the victim's is lost, and returns with its OSD. */
  siteReturns: async (scene) => {
    const { run, victim } = scene
    const { cluster, random, members } = run
    const site = random.pick(DATA_SITES.filter((name) => name !== siteOf(victim.state)))
    const lost = members.filter(({ state }) => siteOf(state) === site)
    if (!leavesLeader(scene, lost)) return 0
    const boots = []
    for (const id of DATA_SITES.keys()) boots.push(await newOsd(cluster, random.pick(healthyOf(scene)), id))
    // A site is lost only with its OSDs, which an earlier round may have left up.
    const down = await cluster.ask(random.pick(healthyOf(scene)), { prefix: 'osd down', ids: ['all'] })
    assert.equal(down.result, 0, down.text)
    const isDegraded = (): boolean =>
      members.some(({ up, state }) => up && state.services.osdmap.map.stretchMode.degraded > 0)
    for (const mon of lost) mon.crash()
    await demand(scene, 'NoOutage', isDegraded)
    for (const mon of lost) run.start(mon)
    await demandService(scene)
    // The OSDs start later than their monitors.
    await writeFor(scene, random.pick([1000, 8000]))
    for (const endMs = cluster.now + patienceMs(scene); isDegraded(); await writeFor(scene, 2000)) {
      assert.ok(cluster.now < endMs, `StretchHeals is violated under ${JSON.stringify(scene.fault)}`)
      for (const [id, boot] of boots.entries())
        for (const mon of members.filter((one) => isMember(one) && siteOf(one.state) === DATA_SITES[id]))
          boot(mon)
    }
    return 0
  },

  /** The machines of all other monitors crash, and their disks lose the last seconds. They may restart before the victim notices. */
  othersRollBack: async (scene) => {
    const { run, victim } = scene
    const { cluster, random } = run
    const stores = new Map(healthyOf(scene).map((mon) => [mon, mon.disk.synced]))
    await writeFor(scene, random.pick([1, 2000, 12_000]))
    await demandService(scene)
    for (const mon of stores.keys()) mon.crash()
    // This also delivers the messages that were on their way.
    await run.pass(random.pick([50, 500, 5000]))
    // A copy, because the view of a running monitor reads through to its disk.
    const entries = victim.inspect(() => [...victim.state.store.after(undefined)])
    const kept = StoreView.empty.apply(transactionOf(entries.map((entry) => put(...entry))))
    const version = kept.u64('paxos', 'last_committed')
    for (const [mon, store] of stores) mon.disk.replace(store)
    run.beginTimeline(kept, version, -Infinity)
    for (const mon of stores.keys()) run.start(mon)
    const hasCommitted = (): boolean => [...stores.keys()].some((mon) => versionOf(mon) > version)
    await cluster.until(hasCommitted, patienceMs(scene) + FULL_SYNC_MS, 'RolledBackWritesAreKept')
    return 0
  },
} satisfies Record<string, (scene: Scene) => Promise<number>>

type EventName = keyof typeof EVENTS

/** These events need no disk fault, and no victim that is always reachable. */
const WITH_LINK_FAULTS: readonly EventName[] = ['peerIsLost', 'rollingRestart', 'siteReturns']

const drawFault = ({ random }: FaultRun, event: EventName, { index: mon }: Monitor): LastingFault => {
  if (WITH_LINK_FAULTS.includes(event) && random.chance(0.3))
    return random.pick([
      { kind: 'lossy', mon, share: 0.1 },
      { kind: 'flapping', mon, ms: FLAP_MS },
    ])
  const mustStall = random.chance(0.7)
  return { kind: 'slowDisk', mon, ms: mustStall ? SYNC_MS.stalling : random.pick(SYNC_MS.slow) }
}

/** Begins a fault, and returns the function that stops it from recurring. */
const beginFault = ({ run: { cluster }, fault }: Scene): (() => void) => {
  let cancel = (): void => undefined
  const apply = (atMs: number): void => {
    applyFault(cluster, fault, atMs)
    if (fault.kind === 'flapping') cancel = cluster.loop.after(fault.ms, () => apply(atMs + fault.ms))
  }
  apply(0)
  return () => cancel()
}

/** Gives a member of a whole quorum a lasting fault, and draws the second event. In stretch mode that is often the tiebreaker, else `any`. */
export const secondEvent = async (run: FaultRun, any: Monitor): Promise<void> => {
  const { cluster, random, monmap, members } = run
  const tiebreaker = members.find(({ name }) => monmap.stretchModeEnabled && name === monmap.tiebreakerMon)
  const event = random.pick<EventName>([
    'peerIsLost',
    'rollingRestart',
    'restartDuringSync',
    'othersRollBack',
    'othersRollBack',
    ...(monmap.stretchModeEnabled ? (['siteReturns', 'siteReturns', 'siteReturns'] as const) : []),
  ])
  const victim = random.chance(event === 'siteReturns' ? 0.7 : 0.3) ? (tiebreaker ?? any) : any
  const fault = drawFault(run, event, victim)
  const scene = { run, victim, fault }
  let fullSyncs = 0
  run.watch({
    stepped: (mon, before) => {
      if (mon === victim && mon.state.sync.requester?.full === true && before.sync.requester === undefined)
        fullSyncs++
    },
  })
  cluster.note(`lasting: ${JSON.stringify(fault)}, and then ${event}`)
  const endRecurrence = beginFault(scene)
  await writeFor(scene, 6000)
  const allowed = await EVENTS[event](scene)
  await demandService(scene)
  endRecurrence()
  assert.ok(
    fullSyncs <= allowed,
    `${allowed === 0 ? 'StaysACopy' : 'SyncFinishes'} is violated: mon.${victim.name} has emptied its store ${fullSyncs} times`,
  )
}
