/**
 * An OSD that only talks to the monitors: it logs in, boots, sends beacons and reports, and follows the osdmap as a real one
 * does. The order of its first steps is that of ceph-osd.
 *
 * Source: ceph src/global/global_init.cc, src/osd/OSD.cc OSD::init.
 */
import type { CryptoKey } from '../../src/auth/crypto-key.ts'
import type { EntityAddrvec } from '../../src/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '../../src/codec/type/entity-name.ts'
import type { LogEntry } from '../../src/codec/type/log-entry.ts'
import { utimeOfMs } from '../../src/codec/type/utime.ts'
import { osdIsUp } from '../../src/map/osd-map/osd-map.ts'
import type { Message } from '../../src/message/message.ts'
import type { MOSDMap } from '../../src/message/osd-map.ts'
import { MonLink } from './mon-link.ts'
import { addrsOf, hostOf } from './osd-boot.ts'
import type { OsdDisk, OsdEffect, OsdEvent, OsdPhase, OsdState } from './osd-state.ts'
import { startOsd, stepOsd } from './osd-step.ts'
import { afterIdle } from './idle-timer.ts'
import type { SharedMaps } from './shared-maps.ts'

export interface LightOsdOptions {
  readonly id: number
  readonly key: CryptoKey
  readonly monitors: readonly EntityAddrvec[]
  readonly maps: SharedMaps
  /** Source: ceph osd_beacon_report_interval. */
  readonly beaconSeconds: number
  /** Source: ceph osd_heartbeat_interval. */
  readonly heartbeatSeconds: number
  readonly hasPgs: boolean
  readonly isPlain?: boolean
}

type WithoutTime<Event> = Event extends unknown ? Omit<Event, 'nowMs'> : never

/** Source: ceph OSD_TICK_INTERVAL, which varies by a twentieth. */
const TICK_MS = 1000
const TICK_SPREAD = 0.1
/** Source: ceph mon_client_hunt_interval, after which the first session begins again without the options. */
const CONFIG_TIMEOUT_MS = 3000
const SERVICES = ENTITY_TYPE.mon | ENTITY_TYPE.osd | ENTITY_TYPE.mgr
const CRUSH_WEIGHT = '3.6389'
/** Nonces of light OSDs; each start takes the next one. */
let lastPid = 1000

export class LightOsd {
  /** How often it has become active. */
  boots = 0
  private disk: OsdDisk
  private readonly options: LightOsdOptions
  private state: OsdState | undefined
  private link: MonLink | undefined
  private timer: NodeJS.Timeout | undefined
  private cancelStart = (): void => undefined
  private log: LogEntry[] = []
  private loggedSeq = 0n
  private sentSeq = 0n
  private subscribedEpoch = 0
  /** When the next ping is due. */
  private heartbeatMs = 0

  constructor(options: LightOsdOptions, disk: OsdDisk) {
    this.options = options
    this.disk = disk
  }

  get id(): number {
    return this.options.id
  }

  get phase(): OsdPhase | 'off' {
    return this.state?.phase ?? 'off'
  }

  /** Whether it is up and knows it, and has a monitor. */
  get isServing(): boolean {
    return this.phase === 'active' && this.link?.isConnected === true
  }

  /** The newest osdmap that it has; 0 for none. */
  get epoch(): number {
    return this.disk.newestMap
  }

  /** First it only asks for its options, as a client, in a session of its own. */
  start(): void {
    const { monitors, isPlain } = this.options
    const plain = isPlain === undefined ? {} : { isPlain }
    let hasConfig = false
    let hasMonMap = false
    const link = new MonLink(
      { monitors, credentials: this.credentials(ENTITY_TYPE.auth), ...plain },
      {
        opened: () => {
          this.cancelStart()
          this.cancelStart = afterIdle(CONFIG_TIMEOUT_MS, () => {
            link.kill()
            this.start()
          })
        },
        received: ({ _tag }) => {
          hasConfig ||= _tag === 'MConfig'
          hasMonMap ||= _tag === 'MMonMap'
          if (!hasConfig || !hasMonMap || this.link !== link) return
          this.cancelStart()
          link.kill()
          this.run(link.fsid)
        },
      },
    )
    this.link = link
  }

  /** Ends it as SIGKILL does; its disk remains. */
  kill(): void {
    this.cancelStart()
    clearTimeout(this.timer)
    this.link?.kill()
    this.link = undefined
    this.state = undefined
  }

  /** What it notices of other OSDs. */
  notice(event: Extract<WithoutTime<OsdEvent>, { readonly _tag: 'PeerSilent' | 'PeerHeard' }>): void {
    this.step(event)
  }

  /**
   * Another OSD answers a ping: it shares its newer osdmap, unless that says that this one is down. All OSDs of a process
   * have the same peers, namely each other.
   *
   * Source: ceph src/osd/OSD.cc OSD::handle_osd_ping, OSDService::maybe_share_map.
   */
  private heartbeat(): void {
    const { newest } = this.options.maps
    const isConcerned = this.phase === 'active' || this.phase === 'waiting for healthy'
    if (!isConcerned || newest === undefined || newest.epoch <= this.epoch) return
    const { epoch } = newest
    if (!osdIsUp(newest, this.id)) {
      this.step({ _tag: 'ToldDead' })
      return
    }
    const range = { first: this.epoch + 1, last: epoch, oldest: this.disk.oldestMap, newest: epoch }
    this.step({ _tag: 'MapsReceived', ...range, map: newest, isFull: false, fromMonitor: false })
  }

  private credentials(services: number) {
    const entityName = { type: ENTITY_TYPE.osd, id: String(this.id) }
    return { entityName, key: this.options.key, services }
  }

  private run(fsid: string): void {
    const { id, maps, monitors, beaconSeconds, hasPgs, isPlain } = this.options
    const settings = { id, pid: ++lastPid, fsid, beaconSeconds, hasPgs }
    this.log = []
    this.sentSeq = this.loggedSeq
    this.subscribedEpoch = 0
    const { newestMap } = this.disk
    const state = startOsd(settings, this.disk, newestMap === 0 ? undefined : maps.at(newestMap))
    this.state = state
    let hasKeys = false
    const link = new MonLink(
      {
        monitors,
        credentials: this.credentials(SERVICES),
        self: { num: BigInt(id), addrs: addrsOf(state).client },
        ...(isPlain === undefined ? {} : { isPlain }),
      },
      {
        opened: () => {
          this.sentSeq = this.log[0] === undefined ? this.loggedSeq : this.log[0].seq - 1n
          this.step({ _tag: 'SessionOpened' })
        },
        received: (message) => {
          if (message._tag === 'MAuthReply' && !hasKeys) void this.enterCrushMap(link)
          hasKeys ||= message._tag === 'MAuthReply'
          this.receive(message)
        },
      },
    )
    link.fsid = fsid
    this.link = link
    this.tick()
  }

  /** Source: ceph OSD::update_crush_device_class, update_crush_location. */
  private async enterCrushMap(link: MonLink): Promise<void> {
    const { id } = this
    await link.command(`{"prefix": "osd crush set-device-class", "class": "hdd", "ids": ["${id}"]}`)
    const place = `"args": ["host=${hostOf(id)}", "root=default"]`
    await link.command(
      `{"prefix": "osd crush create-or-move", "id": ${id}, "weight":${CRUSH_WEIGHT}, ${place}}`,
    )
    if (this.link !== link) return
    link.subscriptions.want('osd_pg_creates', 0n, false)
    link.subscriptions.want('mgrmap', 0n, false)
    link.renew()
    this.step({ _tag: 'Initialized' })
  }

  private tick(): void {
    const ms = TICK_MS * (1 + TICK_SPREAD * (Math.random() - 0.5))
    this.timer = setTimeout(() => this.tick(), ms)
    if (this.phase === 'initializing') return
    this.step({ _tag: 'Tick' })
    this.sendLog()
    if (Date.now() < this.heartbeatMs) return
    this.heartbeatMs = Date.now() + Math.random() * this.options.heartbeatSeconds * 1000
    this.heartbeat()
  }

  private receive(message: Message): void {
    if (message._tag === 'MOSDMap') this.receiveMaps(message)
    else if (message._tag === 'MMonGetVersionReply') {
      const [oldest, newest] = [Number(message.oldestVersion), Number(message.version)]
      this.step({ _tag: 'MonEpochs', oldest, newest })
    } else if (message._tag === 'MMonGetPurgedSnapsReply')
      this.step({ _tag: 'PurgedSnaps', last: message.last })
    else if (message._tag === 'MOSDPGCreate2')
      this.step({ _tag: 'PgsToCreate', pgs: message.pgs.map(({ pg: { pool, seed } }) => ({ pool, seed })) })
    else if (message._tag === 'MMgrMap') this.step({ _tag: 'Manager', isActive: message.map.available })
    else if (message._tag === 'MLogAck') this.log = this.log.filter(({ seq }) => seq > message.last)
  }

  private receiveMaps(message: MOSDMap): void {
    const { maps } = this.options
    maps.learn(message)
    const epochs = [...message.incrementals.keys(), ...message.fulls.keys()]
    if (epochs.length === 0) return
    const last = Math.max(...epochs)
    const { oldest, newest } = message
    const range = { first: Math.min(...epochs), last, oldest, newest }
    const isFull = message.fulls.has(last)
    this.link?.subscriptions.got('osdmap', BigInt(last))
    this.step({ _tag: 'MapsReceived', ...range, map: maps.at(last), isFull, fromMonitor: true })
  }

  private step(event: WithoutTime<OsdEvent>): void {
    if (this.state === undefined) return
    const [state, effects] = stepOsd(this.state, { ...event, nowMs: Date.now() })
    if (state.phase === 'active' && this.state.phase !== 'active') this.boots++
    this.state = state
    this.disk = state.disk
    for (const effect of effects) this.carryOut(effect)
    if (state.phase === 'stopped') this.link?.kill()
  }

  private carryOut(effect: OsdEffect): void {
    const { link } = this
    if (link === undefined) return
    switch (effect._tag) {
      case 'Send':
        return void link.send(effect.message)
      case 'AskEpochs':
        return void link.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
      case 'SubscribeOsdMap':
        return void this.subscribeOsdMap(link, effect)
      case 'WantOsdMap':
        if (link.subscriptions.want('osdmap', BigInt(effect.epoch), true)) link.renew()
        return undefined
      case 'Log':
        return void this.addToLog(effect.prio, effect.text)
    }
  }

  // Source: ceph OSD::osdmap_subscribe.
  private subscribeOsdMap(
    link: MonLink,
    { epoch, force }: { readonly epoch: number; readonly force: boolean },
  ): void {
    if (this.subscribedEpoch >= epoch && !force) return
    this.subscribedEpoch = Math.max(epoch, this.subscribedEpoch)
    if (link.subscriptions.wantIncrement('osdmap', BigInt(epoch), true) || force) link.renew()
  }

  private addToLog(prio: number, msg: string): void {
    if (this.state === undefined) return
    const addrs = addrsOf(this.state).client
    const name = { type: ENTITY_TYPE.osd, id: String(this.id) }
    const rank = { type: ENTITY_TYPE.osd, num: BigInt(this.id) }
    const stamp = utimeOfMs(Date.now())
    this.log.push({ name, rank, addrs, stamp, seq: ++this.loggedSeq, prio, msg, channel: 'cluster' })
  }

  /** Lines are sent once a session, until they are acknowledged. Source: ceph src/common/LogClient.cc. */
  private sendLog(): void {
    const entries = this.log.filter(({ seq }) => seq > this.sentSeq)
    if (entries.length === 0 || this.link === undefined) return
    this.sentSeq = this.loggedSeq
    this.link.send({ _tag: 'MLog', version: 0n, fsid: this.link.fsid, entries })
  }
}
