/**
 * The invariants of spec/MCMonLease.tla, in the simulation's true time and after every step. They fail as soon as a lease is
 * longer than what backs it, long before a client could see a stale read.
 */
import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import { ELECTION_OP } from '#ceph/message/mon-election.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { isReadable } from '#monitor/client/request/may-read.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { usesFastTimeouts } from '#monitor/lease/option.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Monitor, Watcher } from '../system/monitor.ts'

/** Sums of times are not exact, and a step reads its clocks a moment before it is checked. */
const ROUNDING_MS = 0.1
/** docs/leases.md: how long Ceph's timers stay in force after a quorum with Ceph's rule. */
const CAUTION_MS = 15_000
const CEPHS_ELECTION_MS = 5000

const isAccept = (effect: MonitorEffect): boolean =>
  effect._tag === 'SendToMon' && effect.message._tag === 'MMonPaxos' && effect.message.op === PAXOS_OP.ACCEPT

const isFastElection = (effect: MonitorEffect): boolean =>
  effect._tag === 'StartTimer' && effect.timer === 'election' && effect.ms < CEPHS_ELECTION_MS

const isRunning = ({ up, state }: Monitor): boolean => up && state.election.mode !== 'down'

const namesIn = ({ quorum, monmap }: MonitorState): readonly (string | undefined)[] =>
  quorum.ranks.map((rank) => monmap.ranks[rank])

export class LeaseRules implements Watcher {
  private readonly cluster: Cluster
  private newest = 0n
  /** The epoch of the quorum that has committed `newest`. */
  private newestEpoch = 0
  /** Index → the last time at which that monitor could read by Ceph's rule although a later quorum had committed. */
  private readonly outlastingMs = new Map<number, number>()
  /** Name → the last time at which that monitor followed Ceph's rule. */
  private readonly cephsMs = new Map<string, number>()
  /** Name and epoch of a vote → from when that voter allows an election with short timers. */
  private readonly fastTimeoutsFromMs = new Map<string, number>()
  /** Name → for whom that monitor has promised to wait, and until when by its own clock. */
  private readonly promises = new Map<string, MonitorState['lease']['readers']>()

  /** Name and number of a confirmation → `newest` when it began. */
  private readonly knownAtConfirmation = new Map<string, bigint>()

  constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  readonly stepped = (mon: Monitor, before: MonitorState, effects: readonly MonitorEffect[]): void => {
    const { paxos, lease } = mon.state
    const running = this.cluster.mons.filter((mon) => isRunning(mon) && !mon.hasOtherHistory)
    const isNews = paxos.stored.lastCommitted > this.newest
    if (isNews)
      [this.newest, this.newestEpoch] = [
        paxos.stored.lastCommitted,
        Math.max(paxos.term.epoch, before.paxos.term.epoch),
      ]
    const { started } = lease.confirmations
    if (started !== before.lease.confirmations.started)
      this.knownAtConfirmation.set(`${mon.name} ${started}`, this.newest)
    for (const reader of isNews ? running : [mon]) this.noStaleRead(reader)
    if (lease !== before.lease) for (const reader of running) this.leaseIsBacked(reader)
    if (lease !== before.lease) this.promisesStay(mon)
    if (lease.sent !== before.lease.sent) this.repliesOnce(mon, before)
    if (effects.some(isAccept) || this.countsOwnAccept(mon, before)) this.mayAccept(mon)
    if (lease.rule !== before.lease.rule) this.ruleFitsMembers(mon)
    this.isCautious(mon, before)
    if (effects.some(isFastElection)) this.votersAllowFastTimeouts(mon)
  }

  readonly sent = ({ name, state, machine }: Monitor, message: Message): void => {
    if (message._tag !== 'MMonElection' || message.op !== ELECTION_OP.ACK) return
    const cautiousMs = (this.cephsMs.get(name) ?? -Infinity) + CAUTION_MS / machine.rate
    this.fastTimeoutsFromMs.set(
      `${name} ${message.epoch}`,
      state.config.options.bool('monclave_strict_lease') ? cautiousMs : Infinity,
    )
  }

  /** For how long the strict rule lets a monitor read. */
  private readsForMs({ state, machine }: Monitor): number {
    // A monitor that is shutting down handles no more events, and its monmap may no longer be the one that granted its lease.
    if (state.lease.rule !== 'strict' || state.phase === 'shutdown') return 0
    return (state.lease.readUntilMs - machine.bootMs(this.cluster.now)) / machine.rate
  }

  /** For how long `mon` accepts nothing without `reader`, at least. */
  private holdsForMs({ state: { lease }, machine }: Monitor, reader: string): number {
    const untilMs = Math.max(lease.readers.get(reader) ?? 0, lease.unknownReadersUntilMs)
    return (untilMs - machine.awakeMs(this.cluster.now)) / machine.rate
  }

  /**
   * Whether a lease of Ceph's rule has outlasted an election at this monitor since `fromMs`. MonLease assumes that none does, but
   * that rule cannot exclude it. `votersAllowFastTimeouts` shows that the election has taken Ceph's time.
   */
  hasOutlasted(index: number, fromMs: number): boolean {
    return (this.outlastingMs.get(index) ?? -Infinity) >= fromMs
  }

  private noStaleRead(mon: Monitor): void {
    const { state, name, index } = mon
    const { lastCommitted } = state.paxos.stored
    const { done } = state.lease.confirmations
    // Under a lease every read may be served, otherwise those that arrived before the last confirmation began.
    const confirmation =
      lastCommitted < (this.knownAtConfirmation.get(`${name} ${done}`) ?? 0n) ? done : Infinity
    const read = { _tag: 'Readable', service: 'monmap', version: 0n, confirmation } as const
    if (lastCommitted === this.newest || !isReadable(new Turn(state, this.cluster.stampOf(mon)), read)) return
    assert.ok(
      state.lease.rule === 'ceph' && state.quorum.epoch < this.newestEpoch,
      `NoStaleRead: mon.${name} may read version ${lastCommitted}, and ${this.newest} is committed`,
    )
    this.outlastingMs.set(index, this.cluster.now)
  }

  /** How many monitors `hasOutlasted` is true for, at any time. */
  get outlastedCount(): number {
    return this.outlastingMs.size
  }

  /** A monitor that is down backs everything; it is checked when it starts. A new store is checked once it has found the cluster. */
  private leaseIsBacked(reader: Monitor): void {
    const ms = this.readsForMs(reader)
    if (ms <= 0) return
    const { ranks } = reader.state.monmap
    const isNew = ({ state }: Monitor): boolean =>
      state.monmap.epoch === 0 && state.paxos.stored.acceptedPn === 0n
    const backers = this.cluster.mons.filter(
      (mon) =>
        ranks.includes(mon.name) &&
        (mon === reader ||
          !isRunning(mon) ||
          isNew(mon) ||
          this.holdsForMs(mon, reader.name) >= ms - ROUNDING_MS),
    )
    assert.ok(
      2 * backers.length > ranks.length,
      `LeaseIsBacked: mon.${reader.name} may read for ${ms} ms, and only ${backers.map(({ name }) => name).join()} would wait`,
    )
  }

  /** Only time ends a promise: a restart does not, once the disk says that there may be any. Source: spec RestartWaitsEnough. */
  private promisesStay(mon: Monitor): void {
    const { name, state, machine } = mon
    const given = state.store.u64('monitor', 'strict_lease_epoch') > 0n ? this.promises.get(name) : undefined
    const open = [...(given ?? [])].filter(([, untilMs]) => untilMs > machine.awakeMs(this.cluster.now))
    for (const [reader, untilMs] of open) {
      const earlyMs =
        untilMs - Math.max(state.lease.readers.get(reader) ?? 0, state.lease.unknownReadersUntilMs)
      assert.ok(earlyMs <= 0, `PromisesStay: mon.${name} ends its wait for mon.${reader} ${earlyMs} ms early`)
    }
    const later = [...state.lease.readers].filter(([reader, untilMs]) => untilMs > (given?.get(reader) ?? 0))
    this.promises.set(name, new Map([...open, ...later]))
  }

  /** A grant names a reply by its number, so a number must stand for one moment. Source: spec TakeLeaseAgain. */
  private repliesOnce({ name, state }: Monitor, before: MonitorState): void {
    const [last, next] = [before.lease.sent.at(-1), state.lease.sent.at(-1)]
    if (last === undefined || next === undefined || state.quorum.epoch !== before.quorum.epoch) return
    assert.ok(
      next.number > last.number,
      `AnswersOnce: mon.${name} counts from LEASE ${next.number} after LEASE ${last.number}`,
    )
  }

  private countsOwnAccept({ state: { paxos, rank } }: Monitor, before: MonitorState): boolean {
    const hasOwn = ({ proposing }: typeof paxos): boolean =>
      proposing?.acceptedBy.some((by) => by === rank) === true
    const hasCommitted =
      before.paxos.proposing !== undefined && paxos.stored.lastCommitted > before.paxos.stored.lastCommitted
    return (
      !hasOwn(before.paxos) && (hasOwn(paxos) || hasCommitted) && paxos.term.epoch === before.paxos.term.epoch
    )
  }

  private mayAccept(mon: Monitor): void {
    const inside = namesIn(mon.state)
    // The step has ended the quorum too. A monitor that was removed keeps its ranks, which are not those of its new monmap.
    if (inside.length === 0 || mon.state.phase === 'shutdown') return
    for (const name of mon.state.monmap.ranks)
      assert.ok(
        inside.includes(name) || this.holdsForMs(mon, name) <= 0,
        `MayAccept: mon.${mon.name} accepts a value while mon.${name} may read`,
      )
  }

  /** Source: spec Mixed. */
  private ruleFitsMembers({ state, name }: Monitor): void {
    if (state.lease.rule !== 'strict') return
    assert.ok(
      state.config.options.bool('monclave_strict_lease'),
      `Mixed: mon.${name} follows the strict rule against its options`,
    )
  }

  private votersAllowFastTimeouts({ name, state: { election, monmap } }: Monitor): void {
    for (const voter of [...election.ackedMe.keys()].map((rank) => monmap.ranks[rank]))
      assert.ok(
        this.cluster.now >=
          (this.fastTimeoutsFromMs.get(`${String(voter)} ${election.epoch}`) ?? 0) - ROUNDING_MS,
        `CephLease: mon.${name} shortens an election in which mon.${String(voter)} needs Ceph's timers`,
      )
  }

  private isCautious(mon: Monitor, before: MonitorState): void {
    const { now } = this.cluster
    if (before.lease.rule === 'ceph' || mon.state.lease.rule === 'ceph') this.cephsMs.set(mon.name, now)
    // The election of that quorum has taken Ceph's time.
    if (mon.state.lease.rule === 'strict') this.cephsMs.delete(mon.name)
    const sinceMs = (now - (this.cephsMs.get(mon.name) ?? -Infinity)) * mon.machine.rate
    if (mon.state.lease.rule === 'ceph' || sinceMs >= CAUTION_MS - ROUNDING_MS) return
    assert.ok(
      !usesFastTimeouts(new Turn(mon.state, this.cluster.stampOf(mon))),
      `CephLease: mon.${mon.name} shortens its timers ${sinceMs} ms after a quorum with Ceph's rule`,
    )
  }
}
