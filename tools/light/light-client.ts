/**
 * A client that does what librados does when a program opens a cluster: it logs in, fetches the maps, and asks for the newest
 * epoch, which only a monitor in a quorum provides. It repeats that request in every new session.
 */
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { DaemonSession } from '#toolkit/simulation/osd/daemon-session.ts'

export class LightClient {
  private readonly id: string
  private readonly key: CryptoKey
  private readonly monitors: readonly EntityAddrvec[]
  private link: DaemonSession | undefined
  private hasMap = false
  private hasReply = false

  constructor(id: string, key: CryptoKey, monitors: readonly EntityAddrvec[]) {
    this.id = id
    this.key = key
    this.monitors = monitors
  }

  /** Whether a monitor has replied in this session. */
  get isServed(): boolean {
    return this.hasMap && this.hasReply && this.link?.isConnected === true
  }

  start(): void {
    this.hasMap = false
    const entityName = { type: ENTITY_TYPE.client, id: this.id }
    const services = ENTITY_TYPE.mon | ENTITY_TYPE.osd | ENTITY_TYPE.mgr
    const link = new DaemonSession(
      { monitors: this.monitors, credentials: { entityName, key: this.key, services } },
      {
        opened: () => {
          this.hasReply = false
          link.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
        },
        received: (message) => {
          if (message._tag === 'MMonGetVersionReply') this.hasReply = true
          if (message._tag !== 'MOSDMap') return
          link.subscriptions.got('osdmap', BigInt(message.newest))
          this.hasMap = true
        },
      },
    )
    link.subscriptions.want('mgrmap', 0n, false)
    link.subscriptions.want('osdmap', 0n, true)
    link.renewSubscriptions()
    this.link = link
  }

  kill(): void {
    this.link?.kill()
    this.link = undefined
  }
}
