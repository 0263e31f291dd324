/**
 * A round: commands, daemons' messages and ticks that reach one monitor together. It is linearizable if the same monitor, given them one at a
 * time in some order, gives the same replies and ends with the same contents.
 */
import assert from 'node:assert/strict'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import type { Stamp } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { messageOf, outcomeIn } from '#tools/harness/contract/message.ts'
import { assertReferences } from '#tools/harness/contract/reference.ts'
import type { Fields } from '#tools/harness/contract/workload.ts'
import { type Difference, differences, differenceText } from '#tools/harness/service/random/differences.ts'
import { runUntilIdle } from '#tools/harness/simulated/run-until-idle.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'

/** Added to the number of a request, this gives one that no other has. */
const FIRST_STEPS = 2 ** 30

/** Each request has a connection of its own, and no other request has its number. */
export type Action =
  | { readonly _tag: 'Command'; readonly number: number; readonly fields: Fields; readonly input?: Buffer }
  | { readonly _tag: 'Message'; readonly number: number; readonly peer: Peer; readonly message: Message }
  | { readonly _tag: 'Tick' }

export type Command = Extract<Action, { _tag: 'Command' }>

/**
 * What `action` may do in an earlier commit, before it runs again. An OSD that boots while its last process is up is first marked down.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_boot.
 */
const firstStepOf = (action: Action, { services }: MonitorState): Action | undefined => {
  if (action._tag !== 'Message' || action.message._tag !== 'MOSDBoot') return undefined
  const id = action.message.superblock.whoami
  const { map } = services.osdmap
  if (!osdIsUp(map, id) || sameAddrvec(unpackAddrs(osdOf(map, id).clientAddrs), action.peer.addrs))
    return undefined
  return {
    _tag: 'Command',
    number: action.number + FIRST_STEPS,
    fields: { prefix: 'osd down', ids: [`${id}`] },
  }
}

export interface Result {
  readonly state: MonitorState
  /** The replies to commands. Daemons learn the outcome of their messages from the maps. */
  readonly replies: ReadonlyMap<Action, Message>
}

const PORT_MAX = 65_535

const eventsOf = (action: Action): readonly UnstampedEvent[] => {
  if (action._tag === 'Tick') return [{ _tag: 'TimerFired', timer: 'tick' }]
  const connection = action.number
  const [peer, sent] =
    action._tag === 'Message'
      ? [action.peer, action.message]
      : [adminPeer(1 + (connection % PORT_MAX)), messageOf(action.fields)]
  const input = action._tag === 'Command' ? action.input : undefined
  const message = sent._tag === 'MMonCommand' && input !== undefined ? { ...sent, data: input } : sent
  return [
    { _tag: 'ConnectionReady', connection, peer },
    { _tag: 'MessageReceived', connection, message, raw: encodeMessage(message, { tid: 1n }) },
  ]
}

/** All `actions` arrive before the first write ends. No time passes. */
export const perform = (first: MonitorState, stamp: Stamp, actions: readonly Action[]): Result => {
  const replies = new Map<Action, Message>()
  const commands = actions.filter((action) => action._tag === 'Command')
  const state = runUntilIdle(first, actions.flatMap(eventsOf), {
    nextStamp: () => stamp,
    fires: ({ ms }) => ms === 0,
    onStep: (before, after, effects) => {
      assertReferences(before, after)
      for (const effect of effects) {
        if (effect._tag !== 'Send' || effect.tid === 0n) continue
        const action = commands.find(({ number }) => number === effect.connection)
        if (action !== undefined) replies.set(action, effect.message)
      }
    },
  })
  for (const action of commands) assert.ok(replies.has(action), `no reply to ${labelOf(action)}`)
  return { state, replies }
}

const outcomeOf = (action: Action, { replies }: Result): string => {
  const reply = replies.get(action)
  if (action._tag !== 'Command' || reply === undefined) return ''
  const outcome = (outcomeIn(action.fields, reply) ?? '').replace(/(?<=epoch )\d+|\d+(?= connected)/g, 'N')
  // These replies name the version of the CRUSH map, which counts epochs.
  return 'prior_version' in action.fields || action.input !== undefined
    ? outcome.replace(/ \d+\b/g, ' N')
    : outcome
}

const json = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? Number(part) : part))

export const labelOf = (action: Action): string => {
  if (action._tag !== 'Message') return action._tag === 'Tick' ? 'a tick' : json(action.fields)
  const fields = Object.entries(action.message).filter(
    ([name]) => !/^_tag$|fsid|Addrs|superblock|Features|^pgs$/.test(name),
  )
  return `${action.message._tag} of ${action.peer.num}: ${json(Object.fromEntries(fields))}`
}

const contentsOf = ({ services, store }: MonitorState) => ({
  osdmap: services.osdmap.map,
  creatingPgs: new Set(services.osdmap.creatingPgs.pgs.keys()),
  osdMetadata: new Map(store.range('osd_metadata')),
  keys: services.auth.keys.secrets,
  options: services.config.current,
  configKeys: new Map(
    [...store.range(KV_PREFIX)]
      .filter(([key]) => !key.startsWith('config-history/'))
      .map(([key, value]) => [key, value.toString()]),
  ),
  fsmap: services.mdsmap.map,
  mgrmap: services.mgr.map,
})

/** These count epochs, or describe only the last one. */
const NOT_COMPARED =
  /^(osdmap\.(modified|crushVersion|newRemovedSnaps|newPurgedSnaps)|(osdmap|fsmap|mgrmap)(\..*)?\.epoch)\b/
/** These name an epoch of the osdmap. All epochs of a round count as one. */
const EPOCH = /\.(info\.\w+|\w+Epoch|lastChange|lastForceOpResend\w*)$/

const contentDifferences = (
  first: MonitorState,
  serial: MonitorState,
  together: MonitorState,
): readonly string[] => {
  const isNew = (value: unknown): boolean => Number(value) > first.services.osdmap.map.epoch
  // A change that the round undoes, such as the flag `nearfull`, need not leave its epoch in the pool.
  const undone = [...together.services.osdmap.map.pools]
    .filter(([id, pool]) => differences(first.services.osdmap.map.pools.get(id), pool).length === 0)
    .map(([id]) => `osdmap.pools.${id}.`)
  const isSameEpoch = ({ path, before, after }: Difference): boolean =>
    EPOCH.test(path) && isNew(before) && (isNew(after) || undone.some((pool) => path.startsWith(pool)))
  // A refused connection also marks an OSD dead that the same epoch marks down; see service/osdmap/osd/message/failure.ts.
  const isAlsoDead = ({ path, after }: Difference): boolean => path.endsWith('.deadEpoch') && isNew(after)
  return differences(contentsOf(serial), contentsOf(together))
    .filter(
      (difference) =>
        !NOT_COMPARED.test(difference.path) && !isSameEpoch(difference) && !isAlsoDead(difference),
    )
    .map(differenceText)
}

const ORDERS_SHOWN = 3
const LINES_SHOWN = 5

/** Describes the orders that come closest to `together`; undefined if one explains it. */
export const unexplained = (
  first: MonitorState,
  stamp: Stamp,
  actions: readonly Action[],
  together: Result,
): string | undefined => {
  /** By their differences, each with the first order that has them. */
  const misses = new Map<string, { readonly order: readonly Action[]; readonly distance: number }>()
  const note = (order: readonly Action[], lines: readonly string[], distance: number): false => {
    misses.getOrInsert(lines.slice(0, LINES_SHOWN).join('\n    '), { order, distance })
    return false
  }
  const search = (state: MonitorState, order: readonly Action[]): boolean => {
    const left = actions.filter((action) => !order.includes(action))
    if (left.length === 0) {
      const lines = contentDifferences(first, state, together.state)
      return lines.length === 0 || note(order, lines, lines.length)
    }
    const withFirstStep = (action: Action): boolean => {
      const step = firstStepOf(action, state)
      return step !== undefined && search(perform(state, stamp, [step]).state, order)
    }
    const asNext = (action: Action): boolean => {
      const alone = perform(state, stamp, [action])
      const [expected, outcome] = [outcomeOf(action, alone), outcomeOf(action, together)]
      return expected === outcome
        ? search(alone.state, [...order, action])
        : note([...order, action], [`the last reply: ${expected} → ${outcome}`], 1000 * left.length)
    }
    return left.some(asNext) || left.some(withFirstStep)
  }
  if (search(first, [])) return undefined
  return [
    'Not linearizable:',
    ...actions.map((action, i) => `  ${i + 1}. ${labelOf(action)} → ${outcomeOf(action, together)}`),
    'The closest orders, each with: one at a time → together',
    ...[...misses]
      .sort(([, a], [, b]) => a.distance - b.distance)
      .slice(0, ORDERS_SHOWN)
      .map(
        ([lines, { order }]) => `  ${order.map((action) => actions.indexOf(action) + 1).join()}: ${lines}`,
      ),
  ].join('\n')
}
