/** Active managers of a simulated quorum: the connections from its monitors, and the messages on them. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { beaconOf, startedOf } from '../service/managers.ts'
import { adminPeer } from './simulated-peer.ts'
import type { SimulatedQuorum } from './simulated-quorum.ts'

type Of<T extends Message['_tag']> = Extract<Message, { readonly _tag: T }>

interface Link {
  readonly mon: number
  readonly connection: number
  readonly to: string
  isOpen: boolean
  readonly received: { readonly message: Message; readonly tid: bigint }[]
}

const FIRST_CONNECTION = 900_000

export const managerPeer = (name: string): Partial<Peer> => ({
  type: ENTITY_TYPE.mgr,
  identity: {
    ...expectDefined(adminPeer(1).identity, 'an identity'),
    entityName: { type: ENTITY_TYPE.mgr, id: name },
  },
})

export class SimulatedManagers {
  /** In the order in which monitors have connected. */
  readonly links: Link[] = []
  private readonly quorum: SimulatedQuorum

  constructor(quorum: SimulatedQuorum) {
    this.quorum = quorum
    quorum.onEffect = ({ index }, effect) => {
      if (effect._tag === 'ConnectToMgr') {
        const { addrs } = effect
        const connection = FIRST_CONNECTION + this.links.length
        this.links.push({ mon: index, connection, to: printAddrvec(addrs), isOpen: true, received: [] })
        quorum.happen(quorum.mon(index), { _tag: 'MgrConnecting', connection, addrs })
      }
      const link =
        'connection' in effect ? this.links.find((l) => l.connection === effect.connection) : undefined
      if (link === undefined) return
      if (effect._tag === 'CloseConnection') link.isOpen = false
      if (effect._tag === 'Send') link.received.push({ message: effect.message, tid: effect.tid })
    }
  }

  /** Activates a manager by its beacons, and waits until the committed map names it on all monitors. */
  activate(name: string, gid: bigint): void {
    const client = this.quorum.client(0, managerPeer(name))
    const changes = { mgrFeatures: FEATURES_16 }
    client.send(beaconOf(name, gid, changes))
    this.quorum.wait(2000)
    client.send(startedOf(name, gid, changes))
    const isKnown = ({ state }: { readonly state: SimulatedQuorum['mons'][number]['state'] }): boolean =>
      state.services.mgr.map.activeName === name && state.services.mgr.map.available
    this.quorum.until(() => this.quorum.mons.every(isKnown))
  }

  /** The newest connection of a monitor. */
  link(mon = 0): Link {
    return expectDefined(
      this.links.findLast((link) => link.mon === mon),
      `a connection of monitor ${mon} to a manager`,
    )
  }

  /** The messages of one kind that the monitor has sent on a connection. */
  all<T extends Message['_tag']>(tag: T, link = this.link()): readonly Of<T>[] {
    return link.received.flatMap(({ message }) => (message._tag === tag ? [message as Of<T>] : []))
  }

  say(message: Message, tid = 0n, { mon, connection } = this.link()): void {
    const raw = encodeMessage(message, { tid })
    this.quorum.happen(this.quorum.mon(mon), { _tag: 'MessageReceived', connection, raw, message })
  }

  /** Requests a report every `seconds`, with counters of this priority and above. */
  configure(seconds: number, threshold = 5, link = this.link()): void {
    this.say(
      {
        _tag: 'MMgrConfigure',
        statsPeriodSeconds: seconds,
        statsThreshold: threshold,
        queries: Buffer.alloc(0),
      },
      0n,
      link,
    )
  }

  /** The tid of the only command on the newest connection. */
  tid(link = this.link()): bigint {
    const commands = link.received.filter(({ message }) => message._tag === 'MMgrCommand')
    assert.equal(commands.length, 1)
    return expectDefined(commands[0], 'a command').tid
  }

  /** The manager closes the connection. */
  drop({ mon, connection } = this.link()): void {
    this.quorum.happen(this.quorum.mon(mon), { _tag: 'ConnectionClosed', connection, reason: 'gone' })
  }
}
