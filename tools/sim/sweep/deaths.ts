/**
 * The daemons that die during the fault of a cell: an OSD, just after several writers have sent a burst of mixed commands, and in a long
 * cell also the active manager. The living ones use a healthy monitor, so that only the quorum can delay them.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import type { ServiceStates } from '#service/contract.ts'
import { messageOf } from '#tools/harness/contract/message.ts'
import type { Fields } from '#tools/harness/contract/workload.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { newDaemon, newOsd } from '../daemon.ts'
import { DATA_SITES, siteOf } from '../stretch-setup.ts'
import type { Client, Session } from '../system/client.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Monitor } from '../system/monitor.ts'
import type { Program } from './cluster.ts'

export interface Deaths {
  /** The seconds until the OSD is marked down. */
  readonly osd: number
  /** The seconds until the standby manager is active; undefined in a short cell. */
  readonly manager: number | undefined
  /** The epochs of the osdmap since the fault began. */
  readonly epochs: number
}

/** Each site has two, so that the death of one does not concern stretch mode. */
const OSDS = [0, 1, 2, 3]
const DYING_OSD = 2
const WRITERS = 4
/** Ceph puts all waiting commands into one proposal. So in the control, one command of each writer stands for its whole burst. */
const BURST = { ours: 12, control: 1 }
/** mgr_tick_period. */
const BEACON_MS = 2000

const COMMANDS: readonly ((n: number) => Fields)[] = [
  (n) => ({ prefix: 'osd crush add-bucket', name: `spare${n}`, type: 'host' }),
  (n) => ({ prefix: 'osd blocklist', blocklistop: 'add', addr: `192.0.2.1:0/${n + 1}` }),
  (n) => ({ prefix: 'osd erasure-code-profile set', name: `profile${n}`, profile: ['k=2', 'm=1'] }),
  (n) => ({ prefix: 'osd crush class create', class: `class${n}` }),
  (n) => ({ prefix: 'auth add', entity: `client.new${n}` }),
  (n) => ({ prefix: 'config set', who: `client.new${n}`, name: 'rbd_cache', value: 'false' }),
]

/** Creates and boots the OSDs of a new cluster, which in stretch mode has the first two in its CRUSH map. */
export const createOsds = async (cluster: Cluster): Promise<void> => {
  for (const id of OSDS) {
    const site = DATA_SITES[id % DATA_SITES.length]
    const mon = cluster.mons.find(({ state }) => siteOf(state) === site) ?? cluster.mon(0)
    const args = ['root=default', `datacenter=${site}`, `host=h${id}`]
    if (mon.state.services.osdmap.map.osds[id] === undefined)
      for (const fields of [{ prefix: 'osd create' }, { prefix: 'osd crush add', id, weight: 1, args }])
        cluster.assertExecuted(await cluster.ask(mon, fields))
    const boot = await newOsd(cluster, mon, id)
    boot(mon)
    await cluster.until(() => osdIsUp(mon.state.services.osdmap.map, id))
  }
}

/** Sends its messages to one monitor, and again on each new connection. */
class Sender {
  private readonly client: Client
  private readonly mon: Monitor
  private session: Session
  private readonly open = new Map<bigint, Message>()

  constructor(client: Client, mon: Monitor) {
    ;[this.client, this.mon, this.session] = [client, mon, client.connect(mon)]
  }

  get isIdle(): boolean {
    return this.open.size === 0
  }

  send(message: Message): void {
    this.open.set(this.session.send(message), message)
  }

  sendOnce(message: Message): void {
    this.session.send(message, 0n)
  }

  turn(): void {
    for (const tid of this.open.keys()) {
      const reply = this.session.replyTo(tid)
      if (reply === undefined) continue
      assert.equal(reply.result, 0, reply.text)
      this.open.delete(tid)
    }
    if (this.session.closed === undefined) return
    this.session = this.client.connect(this.mon)
    for (const [tid, message] of this.open) this.session.send(message, tid)
  }

  close(): void {
    this.client.closeAll()
  }
}

interface Death {
  readonly atMs: number
  readonly isNoticed: (services: ServiceStates) => boolean
  noticedMs?: number
}

export class Daemons {
  private readonly cluster: Cluster
  private readonly healthy: Monitor
  private readonly reporter: Sender
  private readonly writers: readonly Sender[]
  /** By their ids. */
  private readonly managers = new Map<number, Sender>()
  private readonly deaths: { osd?: Death; manager?: Death } = {}
  private readonly firstEpoch: number
  private nextBeaconMs = 0

  private constructor(cluster: Cluster, healthy: Monitor, reporter: Client) {
    ;[this.cluster, this.healthy] = [cluster, healthy]
    this.reporter = new Sender(reporter, healthy)
    this.writers = Array.from({ length: WRITERS }, () => new Sender(cluster.client(), healthy))
    this.firstEpoch = healthy.state.services.osdmap.map.epoch
  }

  static async start(cluster: Cluster, healthy: Monitor, withManagers: boolean): Promise<Daemons> {
    const reporter = Math.max(0, DATA_SITES.indexOf(siteOf(healthy.state) ?? ''))
    const daemons = new Daemons(cluster, healthy, await newDaemon(cluster, healthy, 'osd', reporter))
    for (const id of withManagers ? [0, 1] : []) {
      daemons.managers.set(id, new Sender(await newDaemon(cluster, healthy, 'mgr', id), healthy))
      daemons.sendBeacons()
      const isListed = ({ mgr: { map } }: ServiceStates): boolean =>
        map.activeGid !== 0n && map.standbys.size === id
      await cluster.until(() => isListed(healthy.state.services))
    }
    return daemons
  }

  /** Whether all commands have their replies, and all deaths were noticed. */
  get isSettled(): boolean {
    return (
      this.writers.every(({ isIdle }) => isIdle) &&
      Object.values(this.deaths).every(({ noticedMs }) => noticedMs !== undefined)
    )
  }

  killManager(): void {
    const active = this.managers.get(0)
    if (active === undefined) return
    active.close()
    this.managers.delete(0)
    this.deaths.manager = { atMs: this.cluster.now, isNoticed: ({ mgr }) => mgr.map.activeName === '1' }
  }

  /** Its peer finds that it refuses connections, a moment after the burst. */
  killOsd(program: Program): void {
    for (const [at, writer] of this.writers.entries())
      for (let i = 0; i < BURST[program]; i++)
        writer.send(
          messageOf(expectDefined(COMMANDS[(at + i) % COMMANDS.length], 'a command')(WRITERS * i + at)),
        )
    this.cluster.loop.after(10, () => {
      const { map } = this.healthy.state.services.osdmap
      this.reporter.send({
        ...{
          _tag: 'MOSDFailure',
          version: BigInt(map.epoch),
          fsid: FSID,
          epoch: map.epoch,
          failedForSeconds: 0,
        },
        ...{ targetOsd: DYING_OSD, targetAddrs: unpackAddrs(osdOf(map, DYING_OSD).clientAddrs) },
        flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE,
      })
    })
    this.deaths.osd = { atMs: this.cluster.now, isNoticed: ({ osdmap }) => !osdIsUp(osdmap.map, DYING_OSD) }
  }

  /** To be called every few milliseconds of simulated time. */
  turn(): void {
    const { now } = this.cluster
    for (const sender of this.senders()) sender.turn()
    if (now >= this.nextBeaconMs) this.sendBeacons()
    for (const death of Object.values(this.deaths))
      if (death.isNoticed(this.healthy.state.services)) death.noticedMs ??= now
  }

  end(): Deaths {
    for (const sender of this.senders()) sender.close()
    const secondsOf = ({ atMs, noticedMs = this.cluster.now }: Death): number =>
      Math.round((noticedMs - atMs) / 100) / 10
    const { osd, manager } = this.deaths
    return {
      osd: secondsOf(expectDefined(osd, 'the death of an OSD')),
      manager: manager && secondsOf(manager),
      epochs: this.healthy.state.services.osdmap.map.epoch - this.firstEpoch,
    }
  }

  private senders(): readonly Sender[] {
    return [this.reporter, ...this.writers, ...this.managers.values()]
  }

  private sendBeacons(): void {
    this.nextBeaconMs = this.cluster.now + BEACON_MS
    for (const [id, manager] of this.managers) manager.sendOnce(beaconOf(`${id}`, BigInt(id + 1)))
  }
}

export const printDeaths = ({ osd, manager, epochs }: Deaths): string =>
  `OSD down after ${osd.toFixed(1)} s, ${manager === undefined ? '' : `manager replaced after ${manager.toFixed(1)} s, `}${epochs} epochs`
