/** Ends a series of restarts that change nothing. A monitor restarts only to adopt other addresses from a monmap. */
import * as E from 'fp-ts/lib/Either.js'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MonitorSetup } from '../setup.ts'

type Start = Pick<MonitorSetup, 'monmap' | 'addrs'>

/** The starts of a monitor within one process. */
export class Starts {
  private readonly seen = new Set<string>()
  private restartReason = ''

  ended(reason: string): void {
    this.restartReason = reason
  }

  /** Records a start. Errors: a message for the user if it repeats an earlier one, and so would end in the same way. */
  check({ monmap, addrs }: Start): E.Either<string, void> {
    const start = `at ${printAddrvec(addrs)} with the monmap of epoch ${monmap.epoch}`
    const isRepeated = this.seen.has(start)
    this.seen.add(start)
    return isRepeated
      ? E.left(
          `${this.restartReason}, but it would start ${start} again\n` +
            "set public_addrv to the monmap's addresses, or give it the cluster's monmap with --inject-monmap",
        )
      : E.right(undefined)
  }
}
