/** The subscriptions of one client of the monitors, and which of them it has not sent yet. Source: ceph src/mon/MonSub.cc. */
import type { MMonSubscribe } from '../../message/mon-subscribe.ts'

interface Wanted {
  /** 0 for the newest. */
  readonly start: bigint
  readonly onetime: boolean
}

export class Subscriptions {
  private told = new Map<string, Wanted>()
  private untold = new Map<string, Wanted>()

  /** Adds a subscription. Returns whether it is new, and so must be sent to the monitor. */
  want(what: string, start: bigint, onetime: boolean): boolean {
    for (const known of [this.untold.get(what), this.told.get(what)])
      if (known?.start === start && known.onetime === onetime) return false
    this.untold.set(what, { start, onetime })
    return true
  }

  /** Like `want`, but never subscribes to an earlier version than before. */
  wantIncrement(what: string, start: bigint, onetime: boolean): boolean {
    const known = this.untold.get(what) ?? this.told.get(what)
    if (known !== undefined && known.start >= start) return false
    this.untold.set(what, { start, onetime })
    return true
  }

  got(what: string, version: bigint): void {
    const owner = this.untold.has(what) ? this.untold : this.told
    const known = owner.get(what)
    if (known === undefined || known.start > version) return
    if (known.onetime) owner.delete(what)
    else owner.set(what, { ...known, start: version + 1n })
  }

  /** Marks all subscriptions as unsent, for a session with a new monitor. */
  reload(): void {
    this.untold = new Map([...this.told, ...this.untold])
  }

  /** Returns the unsent subscriptions and marks them as sent; undefined when there are none. */
  renew(): MMonSubscribe['what'] | undefined {
    if (this.untold.size === 0) return undefined
    const what = this.untold
    this.told = new Map([...this.told, ...what])
    this.untold = new Map()
    return what
  }
}
