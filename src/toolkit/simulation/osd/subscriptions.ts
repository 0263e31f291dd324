/** The subscriptions of one client of the monitors, and which of them it has not sent yet. Source: ceph src/mon/MonSub.cc. */
import type { MMonSubscribe } from '#ceph/message/mon-subscribe.ts'

interface Subscription {
  /** The first version to receive; 0 for the newest. */
  readonly start: bigint
  readonly onetime: boolean
}

export class Subscriptions {
  private sent = new Map<string, Subscription>()
  private unsent = new Map<string, Subscription>()

  /** Adds a subscription. Returns whether it is new, and so must be sent to the monitor. */
  want(what: string, start: bigint, onetime: boolean): boolean {
    for (const existing of [this.unsent.get(what), this.sent.get(what)])
      if (existing?.start === start && existing.onetime === onetime) return false
    this.unsent.set(what, { start, onetime })
    return true
  }

  /** Like `want`, but never subscribes to an earlier version than before. */
  wantIncrement(what: string, start: bigint, onetime: boolean): boolean {
    const existing = this.unsent.get(what) ?? this.sent.get(what)
    if (existing !== undefined && existing.start >= start) return false
    this.unsent.set(what, { start, onetime })
    return true
  }

  got(what: string, version: bigint): void {
    const owner = this.unsent.has(what) ? this.unsent : this.sent
    const existing = owner.get(what)
    if (existing === undefined || existing.start > version) return
    if (existing.onetime) owner.delete(what)
    else owner.set(what, { ...existing, start: version + 1n })
  }

  /** Marks all subscriptions as unsent, for a session with a new monitor. */
  reload(): void {
    this.unsent = new Map([...this.sent, ...this.unsent])
  }

  /** Returns the unsent subscriptions and marks them as sent; undefined when there are none. */
  renew(): MMonSubscribe['what'] | undefined {
    if (this.unsent.size === 0) return undefined
    const what = this.unsent
    this.sent = new Map([...this.sent, ...what])
    this.unsent = new Map()
    return what
  }
}
