/**
 * What a monitor sends to its peers must survive a power failure. So each message is compared, when it leaves, with the part of the
 * sender's disk that is fsynced; a missing fsync is found without waiting for the crash that would show it.
 *
 * Source: spec/MCMonElection.tla SentIsStored; spec/MCMonPaxos.tla PromisesGrow, CommittedIsOnDisks.
 */
import assert from 'node:assert/strict'
import { decodeLeaseInfo } from '#ceph/codec/type/lease-info.ts'
import type { Message } from '#ceph/message/message.ts'
import { type MMonPaxos, PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { readAbstention } from '#monitor/quorum/admission/marker.ts'
import { decoded } from '#tools/harness/decoded.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Monitor, Watcher } from '../system/monitor.ts'

/** Keys that decide what the next start does, whether of this program or of ceph-mon. A write of one of them is fsynced. */
const DECIDING: ReadonlySet<string> = new Set([
  'monitor election_epoch',
  'monitor strict_lease_epoch',
  'monitor joined',
  'mon_sync abstention',
  'mon_sync in_sync',
  'mon_sync force_sync',
  'mon_sync latest_monmap',
  'mon_sync temp_newer_monmap',
  'paxos accepted_pn',
  'paxos last_pn',
])

const hasValue = (disk: StoreView, version: bigint): boolean =>
  disk.u64('paxos', 'last_committed') >= version ||
  (disk.u64('paxos', 'pending_v') === version && disk.has('paxos', version.toString()))

/** A full sync may erase a value at once after it was accepted, but then the monitor must abstain until it has that version again. */
const isErasedBySync = (disk: StoreView, version: bigint): boolean => {
  const abstention = readAbstention(disk)
  return isSyncIncomplete(disk) && abstention !== undefined && (abstention.untilVersion ?? version) >= version
}

export class DiskRules implements Watcher {
  private readonly cluster: Cluster
  /** Name → the highest proposal number that this monitor has sent as its promise. */
  private readonly promised = new Map<string, bigint>()
  /** Name → the stores that faults have taken from this monitor. */
  private readonly lost = new Map<string, readonly StoreView[]>()

  constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  /** Called before a fault replaces the store of a monitor that is down. Its ACCEPT may still be on its way. */
  recordLoss({ name, disk }: Monitor): void {
    this.promised.delete(name)
    this.lost.set(name, [...(this.lost.get(name) ?? []), disk.synced])
  }

  readonly stepped = (mon: Monitor, before: MonitorState, effects: readonly MonitorEffect[]): void => {
    const { name, state } = mon
    const { acceptedPn, lastCommitted } = state.paxos.stored
    assert.ok(
      acceptedPn >= (this.promised.get(name) ?? 0n),
      `PromisesGrow: mon.${name} has forgotten a promise`,
    )
    for (const effect of effects)
      if (effect._tag === 'Write' && !effect.durable)
        for (const { prefix, key } of effect.transaction.ops)
          assert.ok(!DECIDING.has(`${prefix} ${key}`), `mon.${name} writes ${prefix} ${key} without an fsync`)
    if (before.paxos.proposing !== undefined && lastCommitted > before.paxos.stored.lastCommitted)
      this.committedIsOnDisks(before, before.paxos.stored.lastCommitted + 1n)
    // A ceph-mon that is alone forgets a value that it finds only accepted.
    if (
      state.paxos.mode === 'leader.active' &&
      before.quorum.ranks.length === 1 &&
      before.paxos.proposing !== undefined
    )
      assert.equal(
        mon.disk.synced.u64('paxos', 'last_committed'),
        lastCommitted,
        `mon.${name} is alone, and has not fsynced its commit`,
      )
  }

  readonly sent = (mon: Monitor, message: Message): void => {
    const { name, disk } = mon
    if (message._tag === 'MMonElection')
      assert.ok(
        disk.synced.u64('monitor', 'election_epoch') >= message.epoch,
        `SentIsStored: mon.${name} sends epoch ${message.epoch} before it is on its disk`,
      )
    if (message._tag === 'MMonPaxos') this.sentPaxos(mon, message)
  }

  private sentPaxos({ name, disk: { synced } }: Monitor, m: MMonPaxos): void {
    const says = (what: string): string => `SentIsStored: mon.${name} ${what} before that is on its disk`
    if (m.op === PAXOS_OP.COLLECT || m.op === PAXOS_OP.LAST) {
      assert.ok(synced.u64('paxos', 'accepted_pn') >= m.pn, says(`promises number ${m.pn}`))
      this.promised.set(name, m.pn)
    } else if (m.op === PAXOS_OP.ACCEPT)
      assert.ok(
        hasValue(synced, m.lastCommitted + 1n) || isErasedBySync(synced, m.lastCommitted + 1n),
        says('accepts a value'),
      )
    else if ((m.op === PAXOS_OP.LEASE || m.op === PAXOS_OP.LEASE_ACK) && m.latestValue.length > 0)
      assert.ok(
        decoded(decodeLeaseInfo, m.latestValue).number === 0 ||
          synced.u64('monitor', 'strict_lease_epoch') >= m.epoch,
        says('takes part in a lease'),
      )
  }

  private committedIsOnDisks({ quorum, monmap }: MonitorState, version: bigint): void {
    const members = quorum.ranks.map((rank) => monmap.ranks[rank])
    for (const { name, disk } of this.cluster.mons)
      assert.ok(
        !members.includes(name) ||
          [disk.synced, ...(this.lost.get(name) ?? [])].some(
            (store) => hasValue(store, version) || isErasedBySync(store, version),
          ),
        `CommittedIsOnDisks: version ${version} is committed, and not on the disk of mon.${name}`,
      )
  }
}
