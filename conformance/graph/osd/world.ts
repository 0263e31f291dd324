/** Implements spec/MonOsd.tla with the leader of leader.ts. This file supplies the OSD, the operator and the faults. */
import { expectDefined } from '#base/assert.ts'
import type { Code } from '../first-difference.ts'
import { variablesText } from '../plain.ts'
import type { OsdModel } from './graph.ts'
import {
  type Leader,
  type MessageType,
  OsdLeaderCode,
  POOL,
  type SpecMap,
  type SpecMessage,
} from './leader.ts'

interface Osd {
  readonly state: 'preboot' | 'booting' | 'active'
  readonly process: number
  readonly epoch: number
  readonly full: boolean
  readonly hasWithdrawn: boolean
  readonly sent: ReadonlySet<MessageType>
}

export interface OsdWorld {
  readonly maps: readonly SpecMap[]
  readonly leader: Leader
  readonly osd: Osd
  readonly net: readonly SpecMessage[]
  readonly faults: number
}

/** An action, and what it changes; nothing if it is not enabled. */
type Move = readonly [action: string, take: () => Partial<OsdWorld> | undefined]

const NOTHING: ReadonlySet<MessageType> = new Set()
const FULLNESS: ReadonlySet<MessageType> = new Set(['Full', 'NotFull'] as const)

const mapAt = ({ maps }: OsdWorld, epoch: number): SpecMap =>
  expectDefined(maps[epoch - 1], 'a published map')

/** Whether an interval begins after the epoch `after`, and no later than `last`. */
const hasNewInterval = ({ maps }: OsdWorld, after: number, last: number): boolean =>
  maps
    .slice(after, last)
    .some((map) =>
      (['up', 'temp', 'merge'] as const).some((field) => map[field] !== maps[map.epoch - 2]?.[field]),
    )

const wanted = (world: OsdWorld, { Asks }: OsdModel): readonly MessageType[] => {
  const { osd } = world
  const own = mapAt(world, osd.epoch)
  const fullness: readonly MessageType[] = own.full === osd.full ? [] : [osd.full ? 'Full' : 'NotFull']
  if (osd.state === 'booting') return ['Boot']
  if (osd.state === 'preboot') return own.noup || osd.sent.size > 0 ? [] : [fullness[0] ?? 'Boot']
  const types = [...fullness]
  if (Asks.includes('Alive') && hasNewInterval(world, own.upThru, osd.epoch)) types.push('Alive')
  if (Asks.includes('PgTemp') && own.temp !== 'asked') types.push('PgTemp')
  if (own.merge === 'pending') types.push(osd.hasWithdrawn ? 'NotReady' : 'Ready')
  return types
}

const withMaps = (world: OsdWorld, last: number): Osd => {
  const { osd, maps } = world
  const { up, process } = mapAt(world, last)
  const hasNoupChanged = maps.slice(osd.epoch, last).some(({ noup }) => noup !== mapAt(world, osd.epoch).noup)
  const isUp = osd.state !== 'preboot' && up && process === osd.process
  const state = isUp ? 'active' : osd.state === 'booting' && !hasNoupChanged ? 'booting' : 'preboot'
  const isAfresh = state !== 'booting' && (state !== osd.state || hasNewInterval(world, osd.epoch, last))
  return {
    ...osd,
    epoch: last,
    state,
    hasWithdrawn: osd.hasWithdrawn && !isAfresh,
    sent: isAfresh ? NOTHING : osd.sent.difference(FULLNESS),
  }
}

const ifJoined = (leader: Leader | undefined): Partial<OsdWorld> | undefined => leader && { leader }

function* progressMoves(code: OsdLeaderCode, model: OsdModel, world: OsdWorld): Generator<Move> {
  const { maps, leader, osd, net } = world
  const { working, isSpent, waitsFor } = code.view(leader)
  for (const type of wanted(world, model).filter((one) => !osd.sent.has(one))) {
    const asking = {
      ...osd,
      sent: new Set([...osd.sent, type]),
      state: type === 'Boot' ? 'booting' : osd.state,
    } as const
    yield ['Ask', () => ({ net: [...net, { type, epoch: osd.epoch }], osd: asking })]
  }
  const [message, ...rest] = net
  if (message !== undefined) yield ['Receive', () => ({ net: rest, leader: code.receive(leader, message) })]
  const commit = (): Partial<OsdWorld> => {
    const next = code.commitAll(leader)
    return { leader: next, maps: [...maps, code.committedMap(next)] }
  }
  if (working.epoch > maps.length) yield ['Commit', commit]
  if (isSpent || waitsFor === 'time') yield ['Elapse', () => ({ leader: code.elapse(leader) })]
  if (osd.epoch < maps.length)
    yield ['HandleMaps', () => ({ osd: withMaps(world, code.lastOfMessage(leader, osd.epoch)) })]
  if (working.noup)
    yield ['UnsetNoup', () => ifJoined(code.command(leader, { prefix: 'osd unset', key: 'noup' }))]
  const announce = { prefix: 'osd pool set', pool: POOL, var: 'pg_num_actual', val: '1' }
  if (model.Asks.includes('Ready') && working.merge === 'none')
    yield ['Announce', () => ifJoined(code.command(leader, announce))]
}

function* faultMoves(code: OsdLeaderCode, world: OsdWorld): Generator<Move> {
  const { leader, osd } = world
  const [{ working, isSpent }, committed] = [code.view(leader), code.committedMap(leader)]
  if (!working.noup)
    yield ['SetNoup', () => ifJoined(code.command(leader, { prefix: 'osd set', key: 'noup' }))]
  for (const osds of [{}, { id: [0] }])
    yield ['SetPgTemp', () => ifJoined(code.command(leader, { prefix: 'osd pg-temp', pgid: '1.0', ...osds }))]
  if (committed.up && working.up) yield ['Failure', () => ifJoined(code.reportFailure(leader))]
  if (committed.merge === 'pending' && working.merge === 'pending')
    yield ['Cancel', () => ifJoined(code.cancelMerge(leader))]
  if (osd.sent.has('Ready') && !osd.hasWithdrawn)
    yield ['Withdraw', () => ({ osd: { ...osd, hasWithdrawn: true } })]
  const sent = osd.state === 'active' ? osd.sent.difference(FULLNESS) : osd.sent
  yield ['Fill', () => ({ osd: { ...osd, full: !osd.full, sent } })]
  if (!isSpent) yield ['Spend', () => ({ leader: code.spend(leader) })]
  const restarted = {
    ...osd,
    state: 'preboot',
    process: osd.process + 1,
    hasWithdrawn: false,
    sent: NOTHING,
  } as const
  yield ['Restart', () => ({ osd: restarted, net: [], leader: code.connect(leader, restarted.process) })]
  yield ['Election', () => ({ leader: code.elect(leader) })]
  yield [
    'Election',
    () => ({
      osd: { ...osd, sent: NOTHING },
      net: [],
      leader: code.elect(code.connect(leader, osd.process)),
    }),
  ]
}

let shared: OsdLeaderCode | undefined

export const osdCode = (
  model: OsdModel,
): Code<OsdWorld> & { readonly holds: (world: OsdWorld) => boolean } => {
  const code = (shared ??= new OsdLeaderCode())
  const taken = (world: OsdWorld, moves: Iterable<Move>) =>
    [...moves].flatMap(([action, take]) => {
      const change = take()
      return change === undefined ? [] : [[{ action }, { ...world, ...change }] as const]
    })
  const progress = (world: OsdWorld) => taken(world, progressMoves(code, model, world))
  const faults = (world: OsdWorld) =>
    world.faults === model.MaxFaults
      ? []
      : taken(
          { ...world, faults: world.faults + 1 },
          faultMoves(code, world).filter(([action]) => model.Faults.includes(action)),
        )
  const osd = {
    state: 'active',
    process: 1,
    epoch: 1,
    full: false,
    hasWithdrawn: false,
    sent: NOTHING,
  } as const
  return {
    initial: { maps: [code.committedMap(code.initial)], leader: code.initial, osd, net: [], faults: 0 },
    successors: (world) => [...progress(world), ...faults(world)],
    textOf: ({ leader, osd, net, ...others }) =>
      variablesText({
        ...others,
        mon: code.view(leader),
        osd: { ...osd },
        net: net.map((message) => ({ ...message })),
      }),
    // `NeverStuck` and `NoStaleMerge`.
    holds: (world) => {
      const { merge, mergedOn } = mapAt(world, world.maps.length)
      const isServed = world.osd.state === 'active' && wanted(world, model).length === 0
      const isStale = merge === 'done' && world.maps.slice(mergedOn - 1).some((map) => map.merge === 'none')
      return !isStale && (isServed || progress(world).length > 0)
    },
  }
}
