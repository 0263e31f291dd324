/**
 * An OSD without objects: it logs in, boots, sends beacons and failure reports, and follows the osdmap as a real one
 * does. The order of its first steps is that of ceph-osd.
 *
 * Source: ceph src/global/global_init.cc, src/osd/OSD.cc OSD::init.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomInt } from 'node:crypto'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { entityAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import type { ConnectionId } from '#ceph/message/connection.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { awakeMs, now } from '#io/os/clock.ts'
import { afterIdle } from './idle-timer.ts'
import { DaemonSession } from './daemon-session.ts'
import { addrsOf, hostOf } from './osd-boot.ts'
import type { OsdDevice, OsdDisk, OsdEffect, OsdEvent, OsdPhase, OsdState } from './osd-state.ts'
import { startOsd, stepOsd } from './osd-step.ts'
import { serveClient } from './serve-client.ts'
import type { SharedMaps } from './shared-maps.ts'

interface SimulatedOsdOptions {
  readonly id: number
  readonly key: CryptoKey
  readonly monitors: readonly EntityAddrvec[]
  readonly maps: SharedMaps
  /** Source: ceph osd_beacon_report_interval. */
  readonly beaconSeconds: number
  /** Source: ceph osd_heartbeat_interval. */
  readonly heartbeatSeconds: number
  readonly hasPgs: boolean
  readonly usesCrcMode?: boolean
  /**
   * Set for an OSD of a simulated cluster. Such an OSD accepts client connections, and skips the initial config fetch, the CRUSH
   * location update and the mgrmap subscription.
   * When unset, the OSD puts the same load on the monitors as a real one.
   */
  readonly member?: {
    readonly fsid: string
    readonly device: OsdDevice
    readonly onFailure: (why: string) => void
  }
}

type WithoutTime<Event> = Event extends unknown ? Omit<Event, 'nowMs'> : never

/** Source: ceph OSD_TICK_INTERVAL, which varies by 5%. */
const TICK_MS = 1000
const TICK_SPREAD_MS = 50
/** Source: ceph mon_client_hunt_interval, after which the first session is restarted if MConfig or the monmap has not arrived. */
const CONFIG_TIMEOUT_MS = 3000
const SERVICES = ENTITY_TYPE.mon | ENTITY_TYPE.osd | ENTITY_TYPE.mgr
const CRUSH_WEIGHT = '3.6389'
/** The last simulated process id, which is the nonce of an OSD's addresses; incremented at each start, except for a `member`. */
let lastPid = 1000

export class SimulatedOsd {
  /** The number of times that the OSD has become active. */
  boots = 0
  private disk: OsdDisk
  private readonly options: SimulatedOsdOptions
  private state: OsdState | undefined
  private link: DaemonSession | undefined
  private manager: { readonly gid: bigint; readonly connection: ConnectionId } | undefined
  private timer: NodeJS.Timeout | undefined
  private cancelStart = (): void => undefined
  private log: LogEntry[] = []
  private loggedSeq = 0n
  private sentSeq = 0n
  private subscribedEpoch = 0
  /** When the next ping is due. */
  private nextPingAtMs = 0

  constructor(options: SimulatedOsdOptions, disk: OsdDisk) {
    this.options = options
    this.disk = disk
  }

  get id(): number {
    return this.options.id
  }

  get phase(): OsdPhase | 'off' {
    return this.state?.phase ?? 'off'
  }

  /** Whether the OSD is active and connected to a monitor. */
  get isServing(): boolean {
    return this.phase === 'active' && this.link?.isConnected === true
  }

  /** The epoch of the OSD's newest osdmap; 0 for none. */
  get epoch(): number {
    return this.disk.newestMap
  }

  /** Starts the OSD. Unless it is a `member`, it first fetches its options, as a client, in a separate session. */
  start(): void {
    const { monitors, usesCrcMode, member } = this.options
    if (member !== undefined) return void this.run(member.fsid)
    const modeOption = usesCrcMode === undefined ? {} : { usesCrcMode }
    let hasConfig = false
    let hasMonMap = false
    const link = new DaemonSession(
      { monitors, credentials: this.credentials(ENTITY_TYPE.auth), ...modeOption },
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

  /** Stops the OSD as SIGKILL does; its disk remains. */
  kill(): void {
    this.cancelStart()
    clearTimeout(this.timer)
    this.link?.kill()
    this.link = undefined
    this.state = undefined
    this.manager = undefined
  }

  /** Delivers an event that does not come from the monitors. */
  notice(
    event: Extract<
      WithoutTime<OsdEvent>,
      { readonly _tag: 'PeerSilent' | 'PeerHeard' | 'PrimaryOf' | 'Manager' }
    >,
  ): void {
    this.step(event)
  }

  sendToMonitor(message: Message): void {
    if (this.isServing) this.link?.send(message)
  }

  /**
   * Sends a report to the active manager. `report` builds the message. Its argument is true for a new connection, where the manager may
   * have no earlier report.
   */
  sendToManager(
    { activeGid: gid, activeAddrs: addrs }: MgrMap,
    report: (isNew: boolean) => RawMessage | undefined,
  ): void {
    const messenger = this.link?.messenger
    if (messenger === undefined || !this.isServing) return
    const isNewManager = this.manager?.gid !== gid
    if (isNewManager && this.manager !== undefined)
      messenger.close(this.manager.connection, 'another manager is active')
    if (isNewManager || this.manager === undefined)
      this.manager = { gid, connection: messenger.connectTo({ type: ENTITY_TYPE.mgr, addrs, lossy: true }) }
    const { connection } = this.manager
    const message = report(isNewManager)
    if (message !== undefined) messenger.send(connection, message)
  }

  /**
   * Simulates a peer's reply to a ping: the peer shares its newer osdmap, unless this OSD is down in that map. All OSDs of a process
   * have the same peers, namely each other.
   *
   * Source: ceph src/osd/OSD.cc OSD::handle_osd_ping, OSDService::maybe_share_map.
   */
  private heartbeat(): void {
    const { newest } = this.options.maps
    const sendsPings = this.phase === 'active' || this.phase === 'waiting for healthy'
    if (!sendsPings || newest === undefined || newest.epoch <= this.epoch) return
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
    const { id, maps, monitors, beaconSeconds, hasPgs, usesCrcMode, member } = this.options
    const pid = member === undefined ? ++lastPid : randomInt(1, 2 ** 32)
    const memberSettings = member && {
      device: member.device,
      addrs: [entityAddr('msgr2', '127.0.0.1', 0, pid)],
    }
    const settings = { id, pid, fsid, beaconSeconds, hasPgs, ...memberSettings }
    this.log = []
    this.sentSeq = this.loggedSeq
    this.subscribedEpoch = 0
    const { newestMap } = this.disk
    const state = startOsd(settings, this.disk, newestMap === 0 ? undefined : maps.at(newestMap))
    this.state = state
    let hasKeys = false
    const link: DaemonSession = new DaemonSession(
      {
        ...(member && { listens: true, features: releaseInfoOf(member.device.release).connectionFeatures }),
        monitors,
        credentials: this.credentials(SERVICES),
        self: { num: BigInt(id), addrs: addrsOf(state).client },
        ...(usesCrcMode === undefined ? {} : { usesCrcMode }),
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
        bound: (addrs) => {
          if (E.isRight(addrs)) this.state = { ...state, settings: { ...settings, addrs: addrs.right } }
          else
            member?.onFailure(
              `osd.${id} cannot listen: ${addrs.left._tag === 'CannotBind' ? addrs.left.cause.message : 'no port is free'}`,
            )
        },
        otherEvent: (event) => {
          if (event._tag === 'ConnectionClosed' && event.connection === this.manager?.connection)
            this.manager = undefined
          else serveClient(link, event)
        },
      },
    )
    link.fsid = fsid
    this.link = link
    this.tick()
  }

  /** Source: ceph OSD::update_crush_device_class, update_crush_location. */
  private async enterCrushMap(link: DaemonSession): Promise<void> {
    const { id } = this
    if (this.options.member !== undefined) return void this.finishInit(link, ['osd_pg_creates'])
    await link.command(`{"prefix": "osd crush set-device-class", "class": "hdd", "ids": ["${id}"]}`)
    const locationArgs = `"args": ["host=${hostOf(id)}", "root=default"]`
    await link.command(
      `{"prefix": "osd crush create-or-move", "id": ${id}, "weight":${CRUSH_WEIGHT}, ${locationArgs}}`,
    )
    if (this.link === link) this.finishInit(link, ['osd_pg_creates', 'mgrmap'])
  }

  private finishInit(link: DaemonSession, subscriptions: readonly string[]): void {
    for (const what of subscriptions) link.subscriptions.want(what, 0n, false)
    link.renewSubscriptions()
    this.step({ _tag: 'Initialized' })
  }

  private tick(): void {
    const ms = TICK_MS + randomInt(-TICK_SPREAD_MS, TICK_SPREAD_MS)
    this.timer = setTimeout(() => this.tick(), ms)
    if (this.phase === 'initializing') return
    this.step({ _tag: 'Tick' })
    this.sendLog()
    if (awakeMs() < this.nextPingAtMs) return
    this.nextPingAtMs = awakeMs() + randomInt(this.options.heartbeatSeconds * 1000)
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
    maps.addMaps(message)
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
    const [state, effects] = stepOsd(this.state, { ...event, nowMs: now() })
    if (state.phase === 'active' && this.state.phase !== 'active') this.boots++
    this.state = state
    this.disk = state.disk
    for (const effect of effects) this.runEffect(effect)
    if (state.phase === 'stopped') this.link?.kill()
  }

  private runEffect(effect: OsdEffect): void {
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
        if (link.subscriptions.want('osdmap', BigInt(effect.epoch), true)) link.renewSubscriptions()
        return undefined
      case 'Log':
        return void this.addToLog(effect.prio, effect.text)
    }
  }

  // Source: ceph OSD::osdmap_subscribe.
  private subscribeOsdMap(
    link: DaemonSession,
    { epoch, force }: { readonly epoch: number; readonly force: boolean },
  ): void {
    if (this.subscribedEpoch >= epoch && !force) return
    this.subscribedEpoch = Math.max(epoch, this.subscribedEpoch)
    if (link.subscriptions.wantIncrement('osdmap', BigInt(epoch), true) || force) link.renewSubscriptions()
  }

  private addToLog(prio: number, msg: string): void {
    if (this.state === undefined) return
    const addrs = addrsOf(this.state).client
    const name = { type: ENTITY_TYPE.osd, id: String(this.id) }
    const rank = { type: ENTITY_TYPE.osd, num: BigInt(this.id) }
    const stamp = utimeOfMs(now())
    this.log.push({ name, rank, addrs, stamp, seq: ++this.loggedSeq, prio, msg, channel: 'cluster' })
  }

  /** Sends the log entries that are unacknowledged and were not yet sent in this session. Source: ceph src/common/LogClient.cc. */
  private sendLog(): void {
    const entries = this.log.filter(({ seq }) => seq > this.sentSeq)
    if (entries.length === 0 || this.link === undefined) return
    this.sentSeq = this.loggedSeq
    this.link.send({ _tag: 'MLog', version: 0n, fsid: this.link.fsid, entries })
  }
}
