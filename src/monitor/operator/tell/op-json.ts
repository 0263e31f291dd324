/**
 * A request as `ops` and related commands show it.
 *
 * Source: ceph src/common/TrackedOp.cc TrackedOp::dump; src/mon/MonOpRequest.h _dump.
 */
import { type JsonNumber, type JsonRecord, jsonFloat } from '#base/json.ts'
import { printUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { DoneOp, Op } from '#monitor/client/request/state.ts'
import { type Instant, timeOfDayMs } from '#monitor/core/steady-clock.ts'

const secondsJson = (ms: number): JsonNumber => jsonFloat(ms / 1000)

type OpEvent = readonly [name: string, atMs: number]

/** Formats a request as JSON. `laterEvents` are the events after its arrival. A request without `doneMs` is still in flight. */
export const opJson = (
  op: Op & Partial<Pick<DoneOp, 'doneMs'>>,
  laterEvents: readonly OpEvent[],
  at: Instant,
): JsonRecord => {
  const events: readonly OpEvent[] = [['initiated', op.receivedMs], ...laterEvents]
  return {
    description: op.description,
    initiated_at: printUtime(utimeOfMs(timeOfDayMs(at, op.receivedMs))),
    age: secondsJson(at.steadyMs - op.receivedMs),
    duration: secondsJson((op.doneMs ?? at.steadyMs) - op.receivedMs),
    type_data: {
      events: events.map(([event, atMs], i) => ({
        event,
        time: printUtime(utimeOfMs(timeOfDayMs(at, atMs))),
        // The last event has the total duration.
        duration: secondsJson(
          i + 1 < events.length ? (events[i + 1]?.[1] ?? 0) - atMs : atMs - op.receivedMs,
        ),
      })),
      info: {
        seq: op.seq,
        src_is_mon: op.isFromMon,
        source: op.source,
        forwarded_to_leader: op.isForwarded,
      },
    },
  }
}

export const doneOpJson = (op: DoneOp, at: Instant): JsonRecord => opJson(op, [['done', op.doneMs]], at)
