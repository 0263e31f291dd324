/**
 * The limits, cache sizes, chunk sizes and windows of a monitor in one object, and the constraints between them. If a constraint is
 * violated, some message could never be delivered. Production uses LIMITS; the simulator picks small random limits (tools/sim/limits.ts).
 */
import { invariant } from '../base/assert.ts'
import { MONITOR_LIMITS, type MonitorLimits } from '../monitor/core/limits.ts'
import { NET_SIZES, type NetSizes } from '../net/net-context.ts'
import { OUTPUT_BYTES_MAX } from '../service/long-reply.ts'
import { STORE_LIMITS, type StoreLimits } from '../store/limit.ts'
import { EVENT_LIMITS, type EventLimits } from './event-queue.ts'
import { UNWRITTEN_BYTES_MAX } from './mon-sender.ts'

export interface Limits {
  readonly monitor: MonitorLimits
  readonly net: NetSizes
  readonly store: StoreLimits
  readonly events: EventLimits
  readonly unwrittenBytesMax: number
  /** The size of the longest command output. It is enforced elsewhere; here the other limits must leave room for it. */
  readonly outputBytes: number
  /** The space reserved for the remaining fields of a message. It is used only to check the constraints. */
  readonly marginBytes: number
}

export const LIMITS: Limits = {
  monitor: MONITOR_LIMITS,
  net: NET_SIZES,
  store: STORE_LIMITS,
  events: EVENT_LIMITS,
  unwrittenBytesMax: UNWRITTEN_BYTES_MAX,
  outputBytes: OUTPUT_BYTES_MAX,
  marginBytes: 2 << 20,
}

type LimitConstraint = readonly [name: string, bytes: number, limit: number]

const constraintsOf = ({ monitor, net, store, events, outputBytes }: Limits): readonly LimitConstraint[] => {
  const {
    batchBytesMax: batch,
    valueBytesMax: value,
    shareBytesMax: share,
    recentValuesBytesMax: recentValues,
  } = monitor
  const { frameBytesMax: frame, queueBytesMax: queue, ackBytesMax: ack } = net
  return [
    ['a full batch of config-keys fits a value', 2 * batch, value],
    // Earlier versions of Monclave accept no larger frames from monitors than from clients.
    ["a value fits a client's frame", value, frame],
    ['shared values and an accepted one fit a queue', ack + Math.max(share, value) + value, queue],
    ['a chunk of a store sync fits a queue', ack + monitor.chunkBytesMax + recentValues + 2 * value, queue],
    ['a forwarded request fits a queue', ack + frame, queue],
    ['a routed reply fits a queue', ack + outputBytes, queue],
    ['a reply fits the unsent bytes of a client', outputBytes, net.unsentBytesMax],
    ["a client's frame fits the bytes that all sockets may hold", frame, net.bufferedBytesMax],
    ["a message that fits a queue fits a monitor's frame", queue, net.monFrameBytesMax],
    ['the ranges that one event reads stay loaded', events.rangeBytesMax, store.loadedBytesMax],
    ['the loaded ranges fit the block cache', store.loadedBytesMax, store.blockCacheBytes],
    ['a value fits the block cache', value, store.blockCacheBytes],
  ]
}

/** Describes the first constraint that `limits` violate; undefined if all hold. */
export const violatedConstraint = (limits: Limits): string | undefined => {
  const violation = constraintsOf(limits).find(([, bytes, limit]) => bytes + limits.marginBytes > limit)
  return (
    violation &&
    `the limits violate the constraint '${violation[0]}': ${violation[1]} of ${violation[2]} bytes`
  )
}

export const assertLimitConstraints = (limits: Limits): void => {
  const violation = violatedConstraint(limits)
  invariant(violation === undefined, violation ?? '')
}
