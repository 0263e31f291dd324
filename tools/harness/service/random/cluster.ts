/** All services of a cluster with OSDs, a file system, managers and gateways, and seeded steps of its daemons and its operator. */
import assert from 'node:assert/strict'
import type { PgId } from '#ceph/codec/type/pg.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { Random } from '#tools/harness/random.ts'
import { uuidOf } from '#tools/harness/simulated/large-cluster.ts'
import type { CommandJson } from '../command-of.ts'
import { GROUP } from '../gateways.ts'
import { AllServices, type Sent } from './all-services.ts'
import { COMMANDS } from './commands.ts'
import { MESSAGES, sessionOf } from './messages.ts'

const IDS = { osd: ['0', '1', '2', '3'], mds: ['x', 'y', 'z'], mgr: ['x', 'y'] } as const

type DaemonType = keyof typeof IDS

/** One run of a daemon. `nonce` is a part of its address, and its global id. */
export interface Process {
  readonly type: DaemonType
  readonly id: string
  readonly nonce: number
}

export class RandomCluster extends AllServices {
  readonly random: Random
  /** The steps so far, for the message of a failure. */
  readonly steps: string[] = []
  private readonly nonces = new Map<string, number>()
  private lastNumber = 5000

  /** With `from`, continues that cluster's daemons on a leader that has just read `store`. */
  constructor(seed: number, from?: RandomCluster, store = from?.context.store) {
    super(store, from?.context)
    this.random = new Random(seed)
    if (from === undefined) this.populate()
    else [this.nonces, this.lastNumber] = [new Map(from.nonces), from.lastNumber]
  }

  nextNumber(): number {
    return ++this.lastNumber
  }

  /** The running process of a daemon. */
  process(type: DaemonType, id: string = this.random.pick(IDS[type])): Process {
    const nonce = this.nonces.get(`${type}.${id}`)
    return nonce === undefined ? this.restart(type, id) : { type, id, nonce }
  }

  restart(type: DaemonType, id: string = this.random.pick(IDS[type])): Process {
    const nonce = this.nextNumber()
    this.nonces.set(`${type}.${id}`, nonce)
    return { type, id, nonce }
  }

  pgs(): readonly PgId[] {
    return [...this.state.map.pools].flatMap(([pool, { pgNum }]) =>
      Array.from({ length: pgNum }, (_, seed) => ({ pool, seed })),
    )
  }

  pg(): PgId {
    return this.random.pick(this.pgs())
  }

  newOsdCommands(id: number): readonly CommandJson[] {
    return [
      { prefix: 'osd new', uuid: uuidOf(this.nextNumber()), id },
      { prefix: 'osd crush add', id, weight: 1, args: [`host=h${id}`, 'root=default'] },
    ]
  }

  /** Runs commands, lets time pass, or restarts a daemon; or else returns a new message, which the caller delivers. */
  step(): Sent | undefined {
    const { random } = this
    this.wait(100)
    this.context = { ...this.context, entropy: random.bytes(32) }
    const choice = random.below(20)
    if (choice < 4) for (const fields of random.pick(COMMANDS)(this)) this.run(fields)
    else if (choice < 6) this.pass(random.pick([1000, 5000, 20_000]))
    else if (choice < 7)
      this.steps.push(`${this.restart(random.pick(['osd', 'mds', 'mgr'] as const)).nonce} starts`)
    else if (choice < 12)
      return random.pick([MESSAGES.MOSDBoot, MESSAGES.MMDSBeacon, MESSAGES.MMDSBeacon, MESSAGES.MMgrBeacon])(
        this,
      )
    else return random.pick(Object.values(MESSAGES))(this)
    return undefined
  }

  override deliver(sent: Sent): void {
    const { message, session } = sent
    this.steps.push(`${message._tag} from ${session.sender.kind} ${session.addrs[0]?.nonce}`)
    super.deliver(sent)
  }

  /** All OSDs boot, and create the PGs that the monitor asks for. */
  settleOsds(): void {
    this.run({ prefix: 'osd unset', key: 'noup' })
    for (const id of IDS.osd) this.deliver(MESSAGES.MOSDBoot(this, this.process('osd', id)))
    assert.ok(IDS.osd.every((id) => osdIsUp(this.state.map, Number(id))))
    const session = sessionOf(this.process('osd'))
    // An OSD ignores the order to create a PG of a pool without the flag CREATING. Source: ceph src/osd/OSD.cc OSD::handle_pg_create_info.
    for (const pg of this.pgs())
      if (this.isCreating(pg.pool))
        this.deliver({ session, message: { _tag: 'MOSDPGCreated', version: 0n, pg } })
  }

  sendOsdBeacons(): void {
    for (const id of IDS.osd) this.deliver(MESSAGES.MOSDBeacon(this, this.process('osd', id)))
  }

  isCreating(pool: bigint): boolean {
    return ((this.state.map.pools.get(pool)?.flags ?? 0n) & POOL_FLAG.CREATING) !== 0n
  }

  run(fields: CommandJson): number {
    const { code } = this.command(fields)
    this.steps.push(`${JSON.stringify(fields)}: ${code}`)
    return code
  }

  pass(ms: number): void {
    this.steps.push(`${ms} ms pass`)
    this.wait(ms)
    this.tickAll()
  }

  private populate(): void {
    const commands = [
      ...IDS.osd.flatMap((id) => this.newOsdCommands(Number(id))),
      ...[GROUP.pool, 'meta', 'data'].map((pool) => ({ prefix: 'osd pool create', pool, pg_num: 2 })),
      { prefix: 'fs new', fs_name: 'f', metadata: 'meta', data: 'data' },
      ...['client.a', 'client.b'].map((entity) => ({ prefix: 'auth add', entity, caps: ['mon', 'allow r'] })),
      ...['gw1', 'gw2'].map((id) => ({ prefix: 'nvme-gw create', id, ...GROUP })),
    ]
    for (const fields of commands) assert.equal(this.run(fields), 0, JSON.stringify(fields))
    this.settleOsds()
    for (const id of IDS.mds) this.deliver(MESSAGES.MMDSBeacon(this, this.process('mds', id)))
    for (const id of IDS.mgr) this.deliver(MESSAGES.MMgrBeacon(this, this.process('mgr', id)))
    this.pass(1000)
  }
}
