/**
 * Encodes and decodes the value of logm/N: the lines that one version adds to the log.
 *
 * Grammar: u8 1, LogEntry… to the end; from release 17 on u8 2, array of LogEntry, map string channel → u64 number of the
 *          first line that is kept, for the channels whose oldest lines this version erases.
 * Source:  ceph src/mon/LogMonitor.cc LogMonitor::encode_pending.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { byBytes } from '#base/ordered.ts'
import { decodeWhole, type Reader } from '#ceph/codec/reader.ts'
import { decodeLogEntry, encodeLogEntry, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import type { StoreView } from '#ceph/store/view.ts'

const VALUE_V = 1
const VALUE_V_INDEXED = 2

export interface LogValue {
  readonly entries: readonly LogEntry[]
  /** Channel → the first of its lines that is kept. Present when each line has a key of its own. */
  readonly keptFrom?: ReadonlyMap<string, bigint>
}

export const logValueBytes = ({ entries, keptFrom }: LogValue): Buffer =>
  toBytes((w) => {
    w.u8(keptFrom === undefined ? VALUE_V : VALUE_V_INDEXED)
    if (keptFrom === undefined) for (const entry of entries) encodeLogEntry(w, entry)
    else {
      w.array(entries, encodeLogEntry)
      w.map(keptFrom, byBytes, putString, (out, first) => out.u64(first))
    }
  })

const putString = (w: Writer, text: string): void => w.string(text)

const decodeLogValue = (r: Reader): LogValue => {
  const structV = r.u8()
  if (structV >= VALUE_V_INDEXED)
    return { entries: r.array(decodeLogEntry), keptFrom: r.map(r.string, r.u64) }
  const entries: LogEntry[] = []
  while (!r.failed && r.remaining > 0) entries.push(decodeLogEntry(r))
  return { entries }
}

/** Reads the lines that a committed version added. */
export const readLogValue = (store: StoreView, version: bigint): LogValue => {
  const bytes = store.get('logm', version.toString())
  invariant(bytes !== undefined, `log version ${version} is committed, but missing in the store`)
  const value = decodeWhole(decodeLogValue, bytes)
  invariant(E.isRight(value), `log version ${version} in the store cannot be decoded`)
  return value.right
}
