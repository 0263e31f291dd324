/**
 * A manager without modules that only talks to the monitors. It sends beacons; when the mgrmap names it, it reads what a real one
 * reads, becomes available, and reports statistics. It accepts the monitors' sessions, and discards
 * their reports. When it is replaced, it starts again.
 *
 * Source: ceph src/mgr/MgrStandby.cc MgrStandby::tick, handle_mgr_map; src/mgr/Mgr.cc Mgr::init, ms_dispatch2.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomInt } from 'node:crypto'
import { expectDefined, invariant } from '#base/assert.ts'
import { entityAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { DaemonSession } from '#toolkit/simulation/osd/daemon-session.ts'
import { LIGHT_MANAGER, lightKey } from './light-cluster.ts'
import { MANAGER_MODULES, MANAGER_SUBSCRIPTIONS, managerReport } from './manager-message.ts'
import { managerServer } from './manager-server.ts'

export interface LightManagerOptions {
  readonly monitors: readonly EntityAddrvec[]
  readonly osds: number
  readonly usesCrcMode?: boolean
}

/** Source: ceph mgr_tick_period. */
const TICK_MS = 2000
const NAME = LIGHT_MANAGER.slice('mgr.'.length)
const SERVICES = ENTITY_TYPE.mon | ENTITY_TYPE.osd | ENTITY_TYPE.mds | ENTITY_TYPE.mgr

export class LightManager {
  private readonly options: LightManagerOptions
  private link: DaemonSession | undefined
  private timer: NodeJS.Timeout | undefined
  private phase: 'standby' | 'reading' | 'serving' | 'available' = 'standby'

  constructor(options: LightManagerOptions) {
    this.options = options
  }

  /** Whether its mgrmap says so, and it has a monitor. */
  get isAvailable(): boolean {
    return this.phase === 'available' && this.link?.isConnected === true
  }

  start(): void {
    const { monitors, usesCrcMode = false } = this.options
    const entityName = { type: ENTITY_TYPE.mgr, id: NAME }
    const credentials = { entityName, key: lightKey(LIGHT_MANAGER), services: SERVICES }
    const self = { num: -1n, addrs: [entityAddr('msgr2', '127.0.0.1', 0, randomInt(1, 2 ** 32))] }
    const serve = managerServer()
    const link: DaemonSession = new DaemonSession(
      { monitors, credentials, usesCrcMode, self, listens: true },
      {
        opened: () => undefined,
        received: (message) => this.receive(link, message),
        bound: (addrs) => invariant(E.isRight(addrs), 'the manager cannot listen'),
        otherEvent: (event) => serve(link, event),
      },
    )
    link.subscriptions.want('mgrmap', 0n, false)
    link.subscriptions.want('osdmap', 0n, true)
    link.renewSubscriptions()
    this.link = link
    this.phase = 'standby'
  }

  kill(): void {
    clearInterval(this.timer)
    this.timer = undefined
    this.link?.kill()
    this.link = undefined
  }

  /** Sends a beacon and a report now, and waits until the monitor has read them. */
  async report(): Promise<void> {
    const link = expectDefined(this.link, 'a running manager')
    this.tick(link)
    await link.command('{"prefix": "fsid"}')
  }

  private receive(link: DaemonSession, message: Message): void {
    const { subscriptions } = link
    if (message._tag === 'MMonMap' && this.timer === undefined) {
      this.timer = setInterval(() => this.tick(link), TICK_MS)
      this.tick(link)
    } else if (message._tag === 'MMgrMap') this.follow(link, message.map)
    else if (message._tag === 'MKVData') subscriptions.got(`kv:${message.prefix}`, message.version)
    else if (message._tag === 'MFSMap') subscriptions.got('fsmap', BigInt(message.epoch))
    else if (message._tag === 'MServiceMap') subscriptions.got('servicemap', BigInt(message.serviceMap.epoch))
    else if (message._tag === 'MOSDMap') {
      const last = Math.max(0, ...message.fulls.keys(), ...message.incrementals.keys())
      if (subscriptions.want('osdmap', BigInt(last + 1), true)) link.renewSubscriptions()
    }
  }

  private follow(link: DaemonSession, { activeGid, available }: MgrMap): void {
    if (activeGid !== link.globalId) {
      if (this.phase === 'standby') return
      this.kill()
      this.start()
    } else if (this.phase === 'standby') void this.activate(link)
    else if (available) this.phase = 'available'
  }

  private async activate(link: DaemonSession): Promise<void> {
    this.phase = 'reading'
    for (const what of MANAGER_SUBSCRIPTIONS) link.subscriptions.want(what, 0n, false)
    link.renewSubscriptions()
    await Promise.all(['mds', 'osd', 'mon'].map((kind) => link.command(`{"prefix": "${kind} metadata"}`)))
    if (this.link !== link) return
    this.phase = 'serving'
    this.tick(link)
  }

  private tick(link: DaemonSession): void {
    const available = this.phase === 'serving' || this.phase === 'available'
    const { globalId: gid, fsid } = link
    link.send({
      _tag: 'MMgrBeacon',
      version: 0n,
      serverAddrs: available ? link.messenger.addrs : [],
      gid,
      available,
      name: NAME,
      fsid,
      commandDescs: [],
      metadata: new Map([['hostname', 'light']]),
      services: new Map(),
      modules: MANAGER_MODULES,
      mgrFeatures: FEATURES_16,
      clients: [],
    })
    if (this.phase === 'available') link.send({ ...managerReport(this.options.osds), gid })
  }
}
