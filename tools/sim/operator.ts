/**
 * Disasters, and what docs/disasters.md tells the operator to do after them. The decisions and the new store are those of `monclave recover`
 * and `restore`; their files and their queries to OSDs are left out. Afterwards the cluster must serve with all its monitors, and
 * each acknowledged write must be present unless its loss was announced.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { type Op, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import { readQuorumLoss } from '#monitor/quorum/lost-majority.ts'
import { UNCONFIRMED_KEY } from '#service/osdmap/restored.ts'
import { readVerifiedContents } from '#toolkit/backup/contents.ts'
import { classifyOsds, joinHistories } from '#toolkit/backup/preflight.ts'
import { acceptedOps } from '#toolkit/backup/recover/recover.ts'
import { type RecoveryFacts, type PeerStatus, recoveryRefusal } from '#toolkit/backup/recover/verdict.ts'
import { renewStore } from '#toolkit/backup/renew.ts'
import { copyOf } from '../harness/store/entries.ts'
import { memoryKv } from '../harness/store/memory-kv.ts'
import type { FaultRun } from './fault-run.ts'
import type { Monitor } from './system/monitor.ts'

/** A monitor that can reach a quorum without itself knows of that quorum after this time. */
const LEARNS_MS = 4000

const versionOf = (store: StoreView): bigint => store.u64('paxos', 'last_committed')

const isComplete = ({ disk: { current } }: Monitor): boolean =>
  !isSyncIncomplete(current) && versionOf(current) > 1n

const renewed = async (
  run: FaultRun,
  stored: StoreView,
  first: readonly Op[],
  left: readonly Monitor[],
): Promise<StoreView> => {
  const store = stored.apply(transactionOf(first))
  const history = joinHistories({ name: 'the store', store }, [], false)
  const findings = {
    history,
    ...classifyOsds(store, history, [], undefined),
    fsMap: readVerifiedContents(store, 'the store').fsMap,
  }
  const names = left.map(({ name }) => name)
  const kv = memoryKv(stored)
  const request = {
    ...findings,
    names,
    lostOutsideMonmap: [],
    otherStores: [],
    isOfVault: false,
    nowMs: Math.floor(run.cluster.now),
  }
  await renewStore(kv, store, request, first, () => undefined)
  return copyOf(kv)
}

/** The lost monitors get empty directories, and join in any order, one by one or all at once. */
const rebuild = async (run: FaultRun, left: readonly Monitor[], lost: readonly Monitor[]): Promise<void> => {
  const { cluster, random } = run
  const [first] = left
  assert.ok(first)
  const { stretchModeEnabled, tiebreakerMon } = first.state.monmap
  const ask = async (fields: Readonly<Record<string, unknown>>): Promise<void> => {
    const { result, text } = await cluster.ask(first, fields)
    assert.equal(result, 0, text)
  }
  await run.untilWhole()
  await ask({ prefix: 'config-key rm', key: UNCONFIRMED_KEY })
  await ask({ prefix: 'osd set', key: 'noout' })
  const isOneByOne = random.chance(0.5)
  const hasJoined = (mon: Monitor): boolean => run.members.includes(mon)
  for (const mon of random.shuffled(lost)) {
    mon.isCreated = false
    run.start(mon)
    if (isOneByOne) await run.untilWhole(() => hasJoined(mon))
  }
  await run.untilWhole(() => lost.every(hasJoined))
  await ask({ prefix: 'osd unset', key: 'noout' })
  if (stretchModeEnabled)
    assert.ok(
      first.state.monmap.disallowedLeaders.has(tiebreakerMon),
      'the tiebreaker is not in disallowed_leaders',
    )
}

/** The operator notes where each monitor was, to create it there again. */
const lose = (run: FaultRun, lost: readonly Monitor[]): void => {
  for (const mon of lost) {
    const location = run.monmap.mons.get(mon.name)?.crushLoc
    mon.location = location?.size === 0 ? undefined : location
    mon.crash(run.random.chance(0.5))
  }
}

/** Whether `mon` has been able to hear, for a while, of a quorum without itself. Asked for each turn of the clients. */
const couldKnow = (run: FaultRun, mon: Monitor): (() => boolean) => {
  const { cluster } = run
  let sinceMs = cluster.now
  return () => {
    const leader = cluster.leader()
    const isOutside =
      leader?.state.quorum.ranks.every((rank) => leader.state.monmap.ranks[rank] !== mon.name) === true
    if (
      !isOutside ||
      !mon.up ||
      mon.isStopped ||
      !cluster.network.isWhole ||
      run.members.some(({ isStopped }) => isStopped)
    )
      sinceMs = cluster.now
    return cluster.now - sinceMs > LEARNS_MS
  }
}

/** Stops the survivor with the newest data, and finds what `recover` would. Undefined if none has a complete store. */
const examine = async (
  run: FaultRun,
  left: readonly Monitor[],
  lost: readonly Monitor[],
): Promise<(RecoveryFacts & { readonly mon: Monitor }) | undefined> => {
  const newest = (mon: Monitor): bigint =>
    versionOf(mon.disk.current) + BigInt(Math.min(1, acceptedOps(mon.disk.current).length))
  const [mon] = left
    .filter(isComplete)
    .sort(
      (a, b) =>
        Number(newest(b) - newest(a)) || Number(versionOf(b.disk.current) - versionOf(a.disk.current)),
    )
  if (mon === undefined) return undefined
  mon.shutdown()
  await run.cluster.until(() => !mon.up)
  const stored = mon.disk.current
  const { osdmap } = readVerifiedContents(stored, mon.name)
  const others = [
    ...lost.map(({ name }): PeerStatus => ({ name, is: 'silent' })),
    ...left
      .filter((one) => one !== mon)
      .map(({ name, disk }): PeerStatus => ({ name, is: 'alive', version: versionOf(disk.current) })),
  ]
  return {
    mon,
    name: mon.name,
    version: newest(mon),
    osdmapEpoch: osdmap.epoch,
    left: readQuorumLoss(stored),
    others,
    osdsEpoch: 0,
  }
}

/** A majority is lost for good, after the others may have gone on without `survivor` for a while. */
export const loseMajority = async (run: FaultRun, survivor: Monitor): Promise<void> => {
  const { cluster, random, members } = run
  if (members.length < 2) return loseAll(run, survivor)
  const backup = await makeBackup(run, survivor)
  const before = random.pick(['nothing', 'slow disk', 'slow disk', 'partition', 'stop', 'crash'] as const)
  cluster.note(`mon.${survivor.name} will survive, after: ${before}`)
  if (before === 'slow disk') survivor.disk.syncMs = 3000
  else if (before === 'partition') cluster.partition(survivor)
  else if (before !== 'nothing') survivor[before]()
  const hasLearned = couldKnow(run, survivor)
  await run.write(random.below(12_000), hasLearned)
  const knew = hasLearned()
  const others = random.shuffled(members.filter((mon) => mon !== survivor))
  const spared = others.splice(0, random.below(minQuorum(members.length) - 1))
  const left = [survivor, ...spared]
  lose(run, others)
  await run.pass(random.below(5000))
  run.endFaults()
  for (const mon of left) run.start(mon)
  await run.pass(10_000)
  const facts = await examine(run, left, others)
  if (facts === undefined) return restore(run, survivor, backup)
  const consent = { lost: others.map(({ name }) => name), acceptLoss: false }
  const refusal = recoveryRefusal(facts, consent)
  assert.equal(recoveryRefusal(facts, { ...consent, acceptLoss: true }), undefined)
  assert.ok(
    refusal !== undefined || !knew || facts.mon !== survivor,
    `recover asks for no consent, although mon.${facts.name} was told that the others continued`,
  )
  cluster.note(`recover on mon.${facts.name}: ${refusal ?? 'no consent is needed'}`)
  cluster.coverage.reach(refusal === undefined ? 'recover loses nothing' : 'recover asks for --accept-loss')
  if (spared.length > 0) cluster.coverage.reach('recover keeps a second survivor')
  if (run.monmap.stretchModeEnabled) cluster.coverage.reach('recover in stretch mode')
  const stored = facts.mon.disk.current
  const store = await renewed(run, stored, acceptedOps(stored), left)
  facts.mon.disk.replace(store)
  // `recover` prints this time; with the operator's consent it promises nothing.
  run.beginTimeline(
    store,
    facts.version,
    refusal === undefined ? expectDefined(facts.left, 'a record').confirmedMs : -Infinity,
  )
  await rebuild(run, left, others)
}

interface Backup {
  readonly store: StoreView
  /** It has the writes that were acknowledged before this time. */
  readonly madeMs: number
}

const makeBackup = async (run: FaultRun, mon: Monitor): Promise<Backup> => {
  run.endFaults()
  const madeMs = run.cluster.now
  // A backup waits for the writes in the queue.
  await run.untilWhole(() => isComplete(mon) && mon.state.writes.length === 0)
  return { store: mon.disk.current, madeMs }
}

const restore = async (run: FaultRun, mon: Monitor, backup: Backup): Promise<void> => {
  const { cluster, members, monmap } = run
  lose(run, members)
  await run.pass(2000)
  run.endFaults()
  cluster.note(`restore on mon.${mon.name}`)
  cluster.coverage.reach(monmap.stretchModeEnabled ? 'restore in stretch mode' : 'restore')
  const store = await renewed(run, backup.store, [], [mon])
  mon.disk.replace(store)
  run.beginTimeline(store, versionOf(backup.store), backup.madeMs)
  await rebuild(
    run,
    [mon],
    members.filter((other) => other !== mon),
  )
}

/** All monitors are lost for good, some time after a backup. */
export const loseAll = async (run: FaultRun, restored: Monitor): Promise<void> => {
  const backup = await makeBackup(run, run.anyMember())
  await run.write(run.random.below(3000))
  await restore(run, restored, backup)
}
