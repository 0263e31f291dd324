/** The subscriptions of one client of the monitors, and which of them it has to tell. Source: ceph src/mon/MonSub.cc. */
import type { MMonSubscribe } from '../../message/mon-subscribe.ts'

interface Wanted {
  /** 0 for the newest. */
  readonly start: bigint
  readonly onetime: boolean
}

export class Subscriptions {
  private told = new Map<string, Wanted>()
  private untold = new Map<string, Wanted>()

  /** Whether a monitor has to be told. */
  want(what: string, start: bigint, onetime: boolean): boolean {
    for (const known of [this.untold.get(what), this.told.get(what)])
      if (known?.start === start && known.onetime === onetime) return false
    this.untold.set(what, { start, onetime })
    return true
  }

  /** Like `want`, but never asks for an earlier version than before. */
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

  /** A new monitor knows none of them. */
  reload(): void {
    this.untold = new Map([...this.told, ...this.untold])
  }

  /** What to tell the monitor; undefined when it knows everything. */
  renew(): MMonSubscribe['what'] | undefined {
    if (this.untold.size === 0) return undefined
    const what = this.untold
    this.told = new Map([...this.told, ...what])
    this.untold = new Map()
    return what
  }
}
