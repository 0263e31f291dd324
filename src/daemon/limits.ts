/**
 * The limits, cache sizes, chunk sizes and windows of a monitor in one object, and the constraints between them. If a constraint is
 * violated, some message could never be delivered. Production uses LIMITS; the simulator picks small random limits (tools/sim/limits.ts).
 */
import { invariant } from '#base/assert.ts'
import type { SharedLimit } from '#base/shared-limit.ts'
import type { Options } from '#ceph/config/options.ts'
import { CLOSE_FACTOR, OSD_CLOSE_FACTOR } from '#io/net/buffer-limiter.ts'
import { NET_SIZES, type NetSizes } from '#io/net/net-context.ts'
import { STORE_LIMITS, type StoreLimits } from '#io/rocksdb/limit.ts'
import { proxyLimit } from '#monitor/client/mgr-client/command.ts'
import { directLimit, forwardLimit } from '#monitor/client/request/request-bytes.ts'
import { SEND_QUEUE_LIMIT } from '#monitor/client/session/send-queue.ts'
import { MONITOR_LIMITS, type MonitorLimits } from '#monitor/core/limits.ts'
import { OUTPUT_BYTES_MAX } from '#service/command/long-reply.ts'
import { ALL_LANES_BYTES_MAX, EVENT_LIMITS, type EventLimits } from './event-queue.ts'
import { UNWRITTEN_BYTES_MAX } from './net/mon-sender.ts'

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

const boundOf = ({ totalMax, reserve }: SharedLimit): number => totalMax + reserve

/** The bytes that can wait in each place of a leader with `peons`, if all are full at once. The maps themselves come on top. */
export const memoryBounds = (options: Options, peons: number): Readonly<Record<string, number>> => {
  const { monitor, net, store } = LIMITS
  const ofBothKinds = (limitOf: (bytesMax: number) => SharedLimit): number =>
    boundOf(limitOf(options.int('mon_client_bytes'))) + boundOf(limitOf(options.int('mon_daemon_bytes')))
  return {
    'requests of its own sessions': ofBothKinds(directLimit),
    'requests that peons have forwarded': ofBothKinds((bytesMax) => forwardLimit(bytesMax, peons)),
    'commands for the manager': boundOf(proxyLimit(options)),
    'messages behind a subscription': boundOf(SEND_QUEUE_LIMIT),
    'messages that wait for the disk': ALL_LANES_BYTES_MAX,
    'sockets of clients and daemons': (2 * CLOSE_FACTOR + OSD_CLOSE_FACTOR) * net.bufferedBytesMax,
    'queues and frames between monitors': peons * 2 * net.queueBytesMax,
    'the proposal and the caches of the store':
      monitor.valueBytesMax + store.blockCacheBytes + 2 * store.memtableBytes,
  }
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
