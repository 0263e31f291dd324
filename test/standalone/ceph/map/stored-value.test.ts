import assert from 'node:assert/strict'
import { type Reader } from '#ceph/codec/reader.ts'
import { decodeConnectionTracker, encodeConnectionTracker } from '#ceph/codec/type/connection-tracker.ts'
import { decodeHealthCheckMap, encodeHealthCheckMap } from '#ceph/codec/type/health.ts'
import {
  decodeLogEntry,
  decodeLogSummary,
  encodeLogEntry,
  encodeLogSummary,
} from '#ceph/codec/type/log-entry.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { decodeCreatingPgs, encodeCreatingPgs } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'

interface Stored {
  readonly value: unknown
  readonly again: Buffer
}

const stored = <A>(name: string, decode: (r: Reader) => A, encode: (w: Writer, a: A) => void): Stored => {
  const value = decoded(decode, fixture(`map/${name}.bin`))
  return { value, again: toBytes((w) => encode(w, value)) }
}

// A logm value is a version byte followed by entries; the first value of a cluster has one entry.
const logValue = (r: Reader) => ({ version: r.u8(), entry: decodeLogEntry(r) })
const putLogValue = (w: Writer, value: ReturnType<typeof logValue>): void => {
  w.u8(value.version)
  encodeLogEntry(w, value.entry)
}

const VALUES: Readonly<Record<string, () => Stored>> = {
  'health-monmap': () => stored('health-monmap', decodeHealthCheckMap, encodeHealthCheckMap),
  'health-osdmap': () => stored('health-osdmap', decodeHealthCheckMap, encodeHealthCheckMap),
  'logm-1': () => stored('logm-1', logValue, putLogValue),
  'logm-full_1': () => stored('logm-full_1', decodeLogSummary, encodeLogSummary),
  'monitor-connectivity_scores': () =>
    stored('monitor-connectivity_scores', decodeConnectionTracker, encodeConnectionTracker),
  'osd_pg_creating-creating': () => stored('osd_pg_creating-creating', decodeCreatingPgs, encodeCreatingPgs),
}

describe('values of a real store are re-encoded to the same bytes', () => {
  for (const [name, read] of Object.entries(VALUES))
    it(name, () => {
      assert.deepEqual(read().again, fixture(`map/${name}.bin`))
    })

  it('and the first log line contains the fsid of the new cluster', () => {
    const { entry } = decoded(logValue, fixture('map/logm-1.bin'))
    assert.equal(entry.msg, 'mkfs 5a8b0ed7-d77d-46f2-b5ca-4e2506c75182')
    assert.equal(entry.channel, '')
  })
})
