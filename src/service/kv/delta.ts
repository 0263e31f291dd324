/**
 * Encodes and decodes the value of kv/N: the changes of one version.
 *
 * Grammar: map string → optional blob. Source: ceph src/mon/KVMonitor.cc KVMonitor::encode_pending.
 */
import { byBytes } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { KvChanges } from './state.ts'

export const deltaBytes = (changes: KvChanges): Buffer =>
  toBytes((w) =>
    w.map(
      changes,
      byBytes,
      (out, key) => out.string(key),
      (out, value) => out.optional(value, (o, bytes) => o.blob(bytes)),
    ),
  )

export const decodeDelta = (r: Reader): KvChanges =>
  r.map(r.string, (item): Buffer | undefined => item.optional(item.blob))
