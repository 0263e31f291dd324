/**
 * What an active manager subscribes to when it starts, and the config-key store that its modules see.
 *
 * Source: ceph src/mgr/Mgr.cc Mgr::init, Mgr::ms_dispatch2; src/mon/MonSub.cc MonSub::got.
 */
import type { Message } from '#ceph/message/message.ts'

export const MODULE_KEYS = 'mgr/'

/** In the order in which MonClient sends them. */
const SUBSCRIPTIONS = [
  ...['config', 'fsmap', 'kv:config/', 'kv:device/', `kv:${MODULE_KEYS}`, 'log-info', 'mgrdigest'],
  ...['mgrmap', 'monmap', 'osdmap', 'servicemap'],
]

export class ManagerStore {
  readonly keys = new Map<string, string>()
  /** The version of the last message with the modules' keys; undefined before the first. */
  version: bigint | undefined
  private next = 0n

  /** The first message of each session. */
  subscription(): Message {
    const startOf = (what: string): bigint => (what === `kv:${MODULE_KEYS}` ? this.next : 0n)
    const what = new Map(SUBSCRIPTIONS.map((name) => [name, { start: startOf(name), onetime: false }]))
    return { _tag: 'MMonSubscribe', what, hostname: 'h' }
  }

  apply(message: Message): void {
    if (message._tag !== 'MKVData' || message.prefix !== MODULE_KEYS) return
    this.version = message.version
    if (this.next <= message.version) this.next = message.version + 1n
    if (!message.incremental && message.data.size > 0) this.keys.clear()
    for (const [key, value] of message.data)
      if (value === undefined) this.keys.delete(key)
      else this.keys.set(key, value.toString())
  }
}
