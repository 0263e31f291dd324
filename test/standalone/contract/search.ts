/**
 * Seeded rounds of OSDs' messages, ticks, and all commands that can change the osdmap, keys, options or config keys. The commands and
 * their parameters are taken from the monitor's table, so a new command is drawn without a change here.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import type { Stamp } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { parseSignature, type Signature } from '#service/command/command-signature.ts'
import { SERVICE_ORDER, type ServiceName } from '#service/contract.ts'
import { commandStep, diceOf } from '#tools/differential/generate.ts'
import { type Model, uuidOf } from '#tools/differential/step.ts'
import type { Dice } from '#tools/differential/values.ts'
import { singleMonitor } from '#tools/harness/contract/single-monitor.ts'
import { type Fields, POOL_OP_PREFIX } from '#tools/harness/contract/workload.ts'
import { Random } from '#tools/harness/random.ts'
import type { Process } from '#tools/harness/service/random/cluster.ts'
import { MESSAGES, type Scene, type SentTag } from '#tools/harness/service/random/messages.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { type Action, type Command, labelOf, perform, unexplained } from './round.ts'

/** A change of the monmap ends the quorum, and the other two change nothing that is compared. */
const OTHER_SERVICES: ReadonlySet<string> = new Set(['monmap', 'logm', 'health'])

export const WRITES = monCommands(RELEASE.tentacle)
  .filter(
    (command) =>
      command.service !== undefined && command.update !== undefined && !OTHER_SERVICES.has(command.service),
  )
  .filter(({ flags }) => (flags & COMMAND_FLAG.obsolete) === 0n)
  .map(({ signature, service }) => ({ ...parseSignature(signature), service }))

const UP_AND_DOWN: readonly SentTag[] = [
  'MOSDBoot',
  'MOSDBoot',
  'MOSDMarkMeDown',
  'MOSDMarkMeDown',
  'MOSDFailure',
]
const OSD_MESSAGES = Object.keys(MESSAGES).filter((tag): tag is SentTag => /^(MOSD|MRemoveSnaps)/.test(tag))

/** Writes of one subject conflict more often than others, so a round prefers one. */
const SUBJECTS = [
  /^osd (?!crush|pool|tier|erasure|bl[ao]cklist)/,
  /^osd (down|stop|out|in|rm|reweight|new|create|destroy|purge|lost|set$|unset$|.*-group)/,
  /^osd (crush|setcrushmap|purge|new|pool create)/,
  /^(osd (pool|tier|erasure|crush rule)|fs (new|rm|.*_pool))/,
  /^(osd (pool (set|create|rm|rename)$|.*pg|.*primary)|pg )/,
  /^(auth|fs authorize|osd (new|destroy|purge))/,
  /^(config|osd bl[ao]cklist)/,
  /^(fs|mds|mgr|nvme)/,
]

const OPTIONS = {
  monclave_release: 'tentacle',
  mon_max_pg_per_osd: '250',
  osd_crush_chooseleaf_type: '1',
  // No time passes within a round.
  paxos_propose_interval: '0',
  // What is primed depends on where an epoch ends.
  mon_osd_prime_pg_temp: 'false',
  mon_osd_down_out_interval: '5',
  mon_osd_min_down_reporters: '1',
}

const OSDS = [0, 1, 2, 3, 4, 5]
const SURE = { yes_i_really_mean_it: true }
const SETUP: readonly Fields[] = [
  { prefix: 'osd set-require-min-compat-client', version: 'reef', ...SURE },
  ...['p0', 'p1', 'p2', 'p3'].map((pool) => ({ prefix: 'osd pool create', pool, pg_num: 4 })),
  { prefix: 'osd tier add', pool: 'p0', tierpool: 'p1' },
  ...['p4', 'p5'].map((pool) => ({ prefix: 'osd pool create', pool, pg_num: 1 })),
  { prefix: 'fs new', fs_name: 'f0', metadata: 'p4', data: 'p5' },
  { prefix: 'osd pool application enable', pool: 'p2', app: 'rbd' },
  { prefix: 'osd pool application set', pool: 'p2', app: 'rbd', key: 'a', value: 'b' },
  { prefix: 'osd crush weight-set create', pool: 'p2', mode: 'flat' },
  { prefix: 'osd crush add-bucket', name: 'k0', type: 'host' },
  { prefix: 'osd pg-upmap-items', pgid: '3.0', id: [0, 5] },
  { prefix: 'osd pool mksnap', pool: 'p2', snap: 'a' },
  { prefix: 'osd crush rule create-replicated', name: 'r0', root: 'default', type: 'osd' },
  { prefix: 'osd crush set-device-class', class: 'ssd', ids: ['0', '1', '4'] },
  { prefix: 'osd erasure-code-profile set', name: 'e0', profile: ['k=2', 'm=1'] },
  { prefix: 'osd set-group', flags: 'noin', who: ['osd.1'] },
  ...['client.u0', 'client.u1'].map((entity) => ({ prefix: 'auth add', entity, caps: ['mon', 'allow r'] })),
  { prefix: 'config-key set', key: 'a', val: 'first' },
  { prefix: 'osd down', ids: ['4', '5'] },
  { prefix: 'osd blocklist', blocklistop: 'add', addr: '192.0.2.1:0/1', expire: 20 },
]

const ROUND_MS = 5000
/** Random commands soon ruin a cluster, so the search returns to the first state after so many rounds. */
const ROUNDS_PER_CLUSTER = 12
const ACTIONS = 4
/** The chance that a round uses the same OSD, pool or other name again. */
const SAME_NAME_CHANCE = 0.8

export class Search implements Scene {
  readonly random: Random
  /** The prefixes of the commands that have succeeded. */
  readonly succeeded = new Set<string>()
  private monitor: MonitorState
  private stamp: Stamp
  private nonces = new Map<string, number>()
  private undrawn: (typeof WRITES)[number][] = []
  private lastNumber = 100_000
  private readonly names = new Map<string, number>()
  private readonly dice: Dice
  private readonly seed: number

  constructor(seed: number) {
    const random = new Random(seed)
    const single = singleMonitor(OPTIONS)
    ;[this.seed, this.random, this.monitor, this.stamp] = [seed, random, single.state, single.stamp]
    this.dice = { ...diceOf(random), pick: (values) => this.pickName(values) }
    for (const id of OSDS) {
      this.run(this.command({ prefix: 'osd new', uuid: uuidOf(id), id }))
      this.run(
        this.command({ prefix: 'osd crush add', id, weight: 1, args: [`host=h${id}`, 'root=default'] }),
      )
      this.run(this.message('MOSDBoot', this.process('osd', `${id}`)))
    }
    for (const fields of SETUP) this.run(this.command(fields))
    const { peer } = this.message('MOSDAlive', this.process('osd', '0'))
    for (const pg of this.pgs().filter(({ pool }) => pool !== 4n))
      this.run({
        _tag: 'Message',
        number: this.nextNumber(),
        peer,
        message: { _tag: 'MOSDPGCreated', version: 0n, pg },
      })
  }

  get services(): Scene['services'] {
    return this.monitor.services
  }

  get state(): Scene['state'] {
    return this.services.osdmap
  }

  get context(): Scene['context'] {
    return this.stamp
  }

  nextNumber(): number {
    return ++this.lastNumber
  }

  process(type: Process['type'], id = String(this.pickName(this.osdIds()))): Process {
    return { type, id, nonce: this.nonces.getOrInsertComputed(`${type}.${id}`, () => this.nextNumber()) }
  }

  pgs(): ReturnType<Scene['pgs']> {
    return [...this.state.map.pools].flatMap(([pool, { pgNum }]) =>
      Array.from({ length: pgNum }, (_, seed) => ({ pool, seed })),
    )
  }

  pg(): ReturnType<Scene['pg']> {
    return { pool: BigInt(this.poolId()), seed: this.pickName([0, 0, 0, 1, 1, 3, 40]) }
  }

  /** Returns a description of each round that is not linearizable, or in which the monitor fails. */
  *violations(rounds: number): Generator<string> {
    const first = [this.monitor, this.stamp, this.nonces] as const
    for (let round = 0; round < rounds; round++) {
      if (round % ROUNDS_PER_CLUSTER === 0)
        [this.monitor, this.stamp, this.nonces] = [first[0], first[1], new Map(first[2])]
      const { now, bootMs, awakeMs } = this.stamp
      const entropy = this.random.bytes(32)
      this.stamp = { now: now + ROUND_MS, bootMs: bootMs + ROUND_MS, awakeMs: awakeMs + ROUND_MS, entropy }
      const violation = this.round(this.actions())
      if (violation !== undefined) yield `SEED=${this.seed}, round ${round}: ${violation}`
    }
  }

  /** A call of `signature` that shares no names with earlier ones on purpose. */
  draw(signature: Signature, model: Model): Command {
    this.names.clear()
    return this.write(signature, model)
  }

  /** The state after `call`, if that changes `state`. The search stays where it is. */
  changedBy(call: Command, state = this.monitor): MonitorState | undefined {
    const { state: after } = perform(state, this.stamp, [call])
    const isChanged = (name: ServiceName): boolean =>
      name !== 'logm' && after.services[name].lastCommitted !== state.services[name].lastCommitted
    return SERVICE_ORDER.some(isChanged) ? after : undefined
  }

  /** Like `round`, but the search stays where it is. */
  trial(calls: readonly Command[]): string | undefined {
    const { monitor } = this
    const violation = this.round(calls.map(({ fields, input }) => this.command(fields, input)))
    this.monitor = monitor
    return violation
  }

  /** Describes the round, unless it is linearizable. */
  round(actions: readonly Action[]): string | undefined {
    const { monitor, stamp } = this
    // The actions wait for the commit of this write, and can then share a proposal.
    const busy = this.command({ prefix: 'log', logtext: ['busy'] })
    try {
      const together = perform(monitor, stamp, [busy, ...actions])
      this.monitor = together.state
      for (const [action, reply] of together.replies)
        if (
          action._tag === 'Command' &&
          (reply._tag === 'MMonCommandAck'
            ? reply.result === 0
            : reply._tag === 'MPoolOpReply' && reply.code === 0)
        )
          this.succeeded.add(action.fields.prefix)
      return unexplained(monitor, stamp, actions, together)
    } catch (error) {
      return [error instanceof Error ? error.stack : error, ...actions.map(labelOf)].join('\n  ')
    }
  }

  /** Each command in turn gets a round, with others of its subject. */
  private actions(): readonly Action[] {
    const { random } = this
    this.names.clear()
    const model = this.model()
    if (this.undrawn.length === 0) this.undrawn = random.shuffled(WRITES)
    const first = expectDefined(this.undrawn.pop(), 'a command')
    const subject = random.shuffled(SUBJECTS).find((prefixes) => prefixes.test(first.prefix))
    const related = WRITES.filter(({ prefix }) => subject?.test(prefix) ?? true)
    const other = (): Action => {
      if (random.chance(0.1)) return { _tag: 'Tick' }
      if (random.chance(first.service === 'osdmap' ? 0.55 : 0.05))
        return this.message(random.pick([...OSD_MESSAGES, ...UP_AND_DOWN]))
      if (random.chance(0.08)) return this.poolOp()
      return this.write(random.pick(random.chance(0.85) ? related : WRITES), model)
    }
    return random.shuffled([this.write(first, model), ...Array.from({ length: ACTIONS - 1 }, other)])
  }

  private write(signature: Signature, model: Model): Command {
    const { input, ...fields } = commandStep(signature, this.dice, model)
    if (input !== 'crushmap')
      return this.command(fields, typeof input === 'string' ? Buffer.from(input) : undefined)
    const version = this.random.chance(0.5) ? { prior_version: this.state.map.crushVersion } : {}
    return this.command({ ...fields, ...version }, this.read('osd getcrushmap'))
  }

  private poolOp(): Action {
    const op = this.random.pick(Object.values(POOL_OP))
    const name = op === POOL_OP.CREATE ? this.pickName(['p2', 'p6', 'p7']) : this.pickName(['a', 'b'])
    const pool = op === POOL_OP.CREATE ? 0 : this.poolId()
    return this.command({ prefix: POOL_OP_PREFIX, op, pool, name, snapId: this.pickName([1, 2, 3]) })
  }

  command(fields: Fields, input?: Buffer): Command {
    return { _tag: 'Command', number: this.nextNumber(), fields, ...(input && { input }) }
  }

  private message(tag: SentTag, sender?: Process): Extract<Action, { _tag: 'Message' }> {
    const { random } = this
    if (tag === 'MOSDBoot' && sender === undefined && random.chance(0.5))
      this.nonces.delete(`osd.${this.process('osd').id}`)
    const from = tag === 'MOSDFailure' ? this.process('osd', String(random.pick(OSDS))) : sender
    const { message, session } = MESSAGES[tag](this, from)
    const { addrs, socketAddr, features } = session
    const entityName = expectDefined(session.identity.entityName, 'the name of a daemon')
    const identity = { ...session.identity, entityName }
    const peer = {
      ...adminPeer(0),
      type: entityName.type,
      num: BigInt(entityName.id),
      identity,
      addrs,
      socketAddr,
      features,
    }
    return { _tag: 'Message', number: this.nextNumber(), peer, message }
  }

  run(action: Action): void {
    const { state, replies } = perform(this.monitor, this.stamp, [action])
    const reply = replies.get(action)
    if (reply?._tag === 'MMonCommandAck') assert.equal(reply.result, 0, `${labelOf(action)}: ${reply.text}`)
    this.monitor = state
  }

  private read(prefix: string): Buffer {
    const [reply] = perform(this.monitor, this.stamp, [
      this.command({ prefix, format: 'json' }),
    ]).replies.values()
    assert.equal(reply?._tag, 'MMonCommandAck')
    return reply.data
  }

  model(): Model {
    const dump = (prefix: string): unknown => JSON.parse(this.read(prefix).toString())
    // The cast is safe: `Model` describes these three outputs.
    return { osdmap: dump('osd dump'), crush: dump('osd crush dump'), fsmap: dump('fs dump') } as Model
  }

  private osdIds(): readonly number[] {
    const ids = this.state.map.osds.flatMap(({ state }, id) => (state === 0 ? [] : [id]))
    return ids.length === 0 ? [0] : ids
  }

  private poolId(): number {
    const ids = [...this.state.map.pools.keys()].map(Number)
    return this.pickName(ids.length === 0 ? [1] : ids)
  }

  /** Within a round, the same list usually gives the same item. */
  private pickName<A>(values: readonly A[]): A {
    const { random } = this
    const at = this.names.getOrInsertComputed(JSON.stringify(values), () => random.below(values.length))
    return (random.chance(SAME_NAME_CHANCE) ? values[at] : undefined) ?? random.pick(values)
  }
}
