/**
 * An OSD that stays connected. Like Ceph's, it sends its subscriptions and its request for up_thru once in each session, and opens a new
 * session when the monitor closes one.
 *
 * Source: ceph src/mon/MonClient.cc MonClient::_reopen_session; src/osd/OSD.cc OSD::ms_handle_connect.
 */
import type { Message } from '#ceph/message/message.ts'
import { Session } from '../session.ts'

const SUBSCRIBE: Message = {
  _tag: 'MMonSubscribe',
  hostname: 'h0',
  what: new Map(['config', 'kv:resident/', 'osdmap'].map((name) => [name, { start: 0n, onetime: false }])),
}

export class Resident {
  /** What it has been sent. */
  readonly known = new Set<string>()
  osdmapEpoch = 0
  wantedUpThru: number | undefined
  private session: Session

  constructor(first: Session) {
    this.session = this.begin(first)
  }

  wantUpThru(epoch: number): void {
    this.wantedUpThru = epoch
    this.session.send({ _tag: 'MOSDAlive', version: BigInt(epoch), want: epoch })
  }

  async reconnectIfClosed(): Promise<void> {
    const { isClosed, monitor, identity, credentials } = this.session
    if (!isClosed) return
    await this.close()
    this.session = this.begin(new Session(monitor, identity, credentials))
    if (this.wantedUpThru !== undefined) this.wantUpThru(this.wantedUpThru)
  }

  close(): Promise<void> {
    return this.session.close()
  }

  private begin(session: Session): Session {
    session.onMessage = (message) => {
      if (message._tag === 'MConfig')
        for (const name of message.config.keys()) this.known.add(`option ${name}`)
      if (message._tag === 'MKVData') for (const key of message.data.keys()) this.known.add(`key ${key}`)
      if (message._tag === 'MOSDMap')
        this.osdmapEpoch = Math.max(this.osdmapEpoch, ...message.fulls.keys(), ...message.incrementals.keys())
    }
    session.send(SUBSCRIBE)
    return session
  }
}
