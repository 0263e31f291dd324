/** The OSDs of a simulated cluster, in one process: starts and stops them, follows the osdmap, and advances their PGs. */
import * as E from 'fp-ts/lib/Either.js'
import { type CryptoKey, generateKey } from '#ceph/auth/crypto-key.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { ancestorName } from '#ceph/map/crush/location.ts'
import { classOfItem } from '#ceph/map/crush/tree.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { type OsdMap, osdExists, osdIsDestroyed, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { NEWEST_RELEASE } from '#ceph/map/release.ts'
import type { Message } from '#ceph/message/message.ts'
import { awakeMs } from '#io/os/clock.ts'
import { DaemonSession } from './osd/daemon-session.ts'
import { emptyDisk } from './osd/osd-state.ts'
import { isNoUp } from './osd/osd-step.ts'
import { SharedMaps } from './osd/shared-maps.ts'
import { SimulatedOsd } from './osd/simulated-osd.ts'
import { PgTable } from './pg-table.ts'
import { type Plan, type PlannedOsd, writePlan } from './plan.ts'
import { Reporter } from './reporter.ts'
import { fullnessOf } from './usage.ts'

interface SimulationSetup {
  readonly directory: string
  readonly monitors: readonly EntityAddrvec[]
  /** The credentials of client.admin. The OSDs' keys have the same key type. */
  readonly admin: { readonly entityName: EntityName; readonly key: CryptoKey }
  /** Imports the OSDs' keys into the monitors. Errors: a message for the user. */
  readonly importKeys: (keys: ReadonlyMap<number, CryptoKey>) => Promise<E.Either<string, unknown>>
  readonly onFailure: (why: string) => void
}

const TICK_MS = 1000
/** Source: ceph osd_beacon_report_interval. */
const BEACON_SECONDS = 300
/** The OSDs' heartbeat interval, which is roughly how long a new osdmap takes to reach all of them. */
const HEARTBEAT_SECONDS = 2

export class Simulation {
  plan: Plan
  /** Undefined until the first osdmap has arrived. */
  table: PgTable | undefined
  private readonly setup: SimulationSetup
  private readonly maps = new SharedMaps()
  private readonly osds = new Map<number, SimulatedOsd>()
  private readonly reporter = new Reporter(this.osds)
  private readonly link: DaemonSession
  private manager: MgrMap | undefined
  private lastTickAtMs = awakeMs()
  private isMarkingDown = false

  constructor(setup: SimulationSetup, plan: Plan) {
    this.setup = setup
    this.plan = plan
    const credentials = { ...setup.admin, services: ENTITY_TYPE.auth }
    this.link = new DaemonSession(
      { monitors: setup.monitors, credentials, features: NEWEST_RELEASE.connectionFeatures },
      { opened: () => undefined, received: (message) => this.receive(message) },
    )
    for (const what of ['osdmap', 'mgrmap']) this.link.subscriptions.want(what, 0n, false)
    this.link.renewSubscriptions()
  }

  get map(): OsdMap | undefined {
    return this.maps.newest
  }

  /** The OSDs that should run. */
  get enabledOsds(): readonly PlannedOsd[] {
    const { map } = this
    const exists = (id: number): boolean =>
      map === undefined || (osdExists(map, id) && !osdIsDestroyed(map, id))
    return this.plan.osds.filter(({ id, isStopped }) => !isStopped && exists(id))
  }

  /** The number of PGs with a primary; undefined while the OSDs boot for the first time. */
  get servedPgs(): number | undefined {
    return this.reporter.servedPgs
  }

  isUp(id: number): boolean {
    return this.map !== undefined && osdIsUp(this.map, id) && this.osds.get(id)?.phase === 'active'
  }

  /** Changes the plan, but only if it can be saved. Errors: a message for the user. */
  change(changes: Partial<Plan>): E.Either<string, void> {
    const plan = { ...this.plan, ...changes }
    return E.map(() => void (this.plan = plan))(writePlan(this.setup.directory, plan))
  }

  private receive(message: Message): void {
    if (message._tag === 'MMgrMap') this.manager = message.map
    if (message._tag !== 'MOSDMap') return
    const isFirst = this.map === undefined
    this.maps.addMaps(message)
    const { map } = this
    if (map === undefined) return
    this.link.subscriptions.got('osdmap', BigInt(map.epoch))
    if (isFirst) void this.begin(map)
  }

  private keyOf(id: number): CryptoKey {
    return generateKey(
      Buffer.from(this.plan.secret, 'hex'),
      `osd.${id}`,
      UTIME_ZERO,
      this.setup.admin.key.type,
    )
  }

  private async begin(map: OsdMap): Promise<void> {
    const ids = this.plan.osds
      .map(({ id }) => id)
      .filter((id) => osdExists(map, id) && !osdIsDestroyed(map, id))
    const imported = await this.setup.importKeys(new Map(ids.map((id) => [id, this.keyOf(id)])))
    if (E.isLeft(imported)) return void this.setup.onFailure(imported.left)
    this.startAndStop(map)
    const sizes = Object.entries(this.plan.pools).map(([id, pgs]) => [BigInt(id), pgs] as const)
    const table = new PgTable(map, new Map(sizes))
    this.table = table
    setInterval(() => this.tick(table), TICK_MS)
  }

  private tick(table: PgTable): void {
    const { map } = this
    if (map === undefined) return
    const seconds = (awakeMs() - this.lastTickAtMs) / 1000
    this.lastTickAtMs = awakeMs()
    this.startAndStop(map)
    // Do not update the PGs during the first boot of the OSDs: the PGs would pass through states that the user has not caused.
    const isBooting =
      this.servedPgs === undefined && !this.enabledOsds.every(({ id }) => this.isUp(id) || isNoUp(map, id))
    if (isBooting) return
    table.applyMap(map)
    table.backfill(this.plan.bytesPerSecond * seconds, (id) => {
      const usage = this.reporter.usage.get(id)
      return usage !== undefined && (fullnessOf(map, usage) & (OSD_STATE.FULL | OSD_STATE.BACKFILLFULL)) !== 0
    })
    this.reporter.report(table, this.plan.osds, map, this.manager)
  }

  /**
   * Starts and stops OSDs to match the plan. Simulated OSDs send no heartbeats that could detect a failure, so a stopped OSD is marked down
   * with `osd down`.
   */
  private startAndStop(map: OsdMap): void {
    const enabledOsds = new Map(this.enabledOsds.map((osd) => [osd.id, osd]))
    for (const [id, osd] of this.osds) {
      if (enabledOsds.has(id) && osd.phase !== 'stopped') continue
      osd.kill()
      this.osds.delete(id)
    }
    for (const [id, planned] of enabledOsds)
      if (!this.osds.has(id)) this.osds.set(id, this.startOsd(map, planned))
    const ids = this.plan.osds.flatMap(({ id }) =>
      osdIsUp(map, id) && !enabledOsds.has(id) ? [String(id)] : [],
    )
    if (ids.length === 0 || this.isMarkingDown) return
    this.isMarkingDown = true
    void this.link
      .command(JSON.stringify({ prefix: 'osd down', ids }))
      .then(() => (this.isMarkingDown = false))
  }

  /** Creates and starts an OSD. Its disk already has the newest osdmap, so that a monitor need not send it. */
  private startOsd(map: OsdMap, { id, bytes }: PlannedOsd): SimulatedOsd {
    const { crush, epoch, fsid, requireOsdRelease: release } = map
    const host = ancestorName(crush, id, 'host') ?? 'simulated'
    const device = { release, host, deviceClass: classOfItem(crush, id) ?? 'hdd', bytes }
    const { monitors, onFailure } = this.setup
    const times = { beaconSeconds: BEACON_SECONDS, heartbeatSeconds: HEARTBEAT_SECONDS }
    const epochs = { oldestMap: epoch, newestMap: epoch, purgedSnapsLast: epoch, purgedSnapsScrubMs: 1 }
    const osd = new SimulatedOsd(
      {
        id,
        key: this.keyOf(id),
        monitors,
        maps: this.maps,
        ...times,
        hasPgs: false,
        member: { fsid, device, onFailure },
      },
      { ...emptyDisk(osdOf(map, id).uuid), ...epochs },
    )
    osd.start()
    return osd
  }
}
