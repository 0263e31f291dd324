/**
 * Cluster log lines in the store. From release 17 on, each line has its own key, with a sequence number per channel.
 *
 * Keys:   logm/CHANNEL/NUMBER = LogEntry, the number in 8 hexadecimal digits.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::generate_logentry_key, encode_pending, preprocess_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { decodeLogEntry, type LogBounds, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { forEachInRange, type StoreWork } from '#ceph/store/long-range.ts'

const DIGITS = 8

export const lineKey = (channel: string, number: bigint): string =>
  `${channel}/${number.toString(16).padStart(DIGITS, '0')}`

/** Reads the last `count` lines of a channel, oldest first. Lines that are trimmed while the read is in progress are omitted. */
export function* lastLines(
  channel: string,
  { first, end }: LogBounds,
  count: number,
): StoreWork<readonly LogEntry[]> {
  const requestedFirst = end - BigInt(count)
  const lines: LogEntry[] = []
  const start = lineKey(channel, requestedFirst > first ? requestedFirst : first)
  yield* forEachInRange(
    (store, from = start) => store.range('logm', from, lineKey(channel, end)),
    (key, bytes) => {
      const entry = decodeWhole(decodeLogEntry, bytes)
      invariant(E.isRight(entry), `logm/${key} in the store cannot be decoded`)
      lines.push(entry.right)
    },
  )
  return lines
}
