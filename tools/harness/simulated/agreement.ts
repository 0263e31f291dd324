/** Invariants across all monitors, checked after every step. */
import assert from 'node:assert/strict'
import type { MonitorState } from '#monitor/core/state.ts'
import { SERVICE_ORDER } from '#service/contract.ts'

export class Agreement {
  /** Paxos version → the value that was first seen committed. */
  readonly chosen = new Map<bigint, Buffer>()
  /** Election epoch → name of its leader. */
  readonly leaders = new Map<number, string>()
  /** The monitors that a test has given another history. */
  readonly exempt = new Set<string>()

  /** Checks a step of the monitor `name`. */
  check(name: string, before: MonitorState, after: MonitorState): void {
    if (this.exempt.has(name)) return
    if (after.paxos.mode === 'leader.active' && before.paxos.mode !== 'leader.active')
      this.checkLeader(name, after.quorum.epoch)
    const { firstCommitted, lastCommitted } = after.paxos.stored
    const next = before.paxos.stored.lastCommitted + 1n
    for (let v = next > firstCommitted ? next : firstCommitted; v <= lastCommitted; v++)
      this.checkValue(name, v, after.store.get('paxos', v.toString()))
    // A monitor that is alone commits with one write, and may have exited before the step that follows it.
    const { lastCommitted: stored } = before.paxos.stored
    if (before.election.mode === 'down' && !this.chosen.has(stored))
      this.checkValue(name, stored, before.store.get('paxos', stored.toString()))
    if (after.quorum.ranks.length > 0 && after.paxos.stored.lastCommitted > before.paxos.stored.lastCommitted)
      this.checkServices(name, after)
  }

  /** No service misses a commit. */
  private checkServices(name: string, { services, store }: MonitorState): void {
    for (const service of SERVICE_ORDER)
      assert.equal(
        services[service].lastCommitted,
        store.u64(service, 'last_committed'),
        `${service} of mon.${name}`,
      )
  }

  /**
   * Two monitors can win the same epoch if a voter's first candidate does not hear of the second one. They share no peon, so
   * only one of them becomes an active leader.
   */
  private checkLeader(name: string, epoch: number): void {
    const known = this.leaders.get(epoch) ?? name
    assert.equal(known, name, `mon.${known} and mon.${name} lead in epoch ${epoch}`)
    this.leaders.set(epoch, known)
  }

  // A copied store may lack values that others have trimmed.
  private checkValue(name: string, version: bigint, value: Buffer | undefined): void {
    if (value === undefined) return
    const chosen = this.chosen.get(version) ?? value
    assert.ok(value.equals(chosen), `mon.${name} has another value of paxos version ${version}`)
    this.chosen.set(version, chosen)
  }
}
