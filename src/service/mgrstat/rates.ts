/**
 * Formats the cluster's activity: degraded, misplaced and unfound objects, recovery, and the I/O of clients and cache tiers.
 *
 * Source: ceph src/mon/PGMap.cc recovery_summary, recovery_rate_summary, client_io_rate_summary,
 * cache_io_rate_summary.
 */
import { type Json, jsonFloat, type JsonRecord } from '#base/json.ts'
import { printBytes, printCount } from '#base/si-units.ts'
import type { ObjectStatSum } from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import type { PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'

interface ObjectProblem {
  readonly kind: 'degraded' | 'misplaced' | 'unfound'
  readonly count: bigint
  readonly total: bigint
}

const objectProblems = ({ pgSum: { stats } }: PgMapDigest): readonly ObjectProblem[] => {
  const all: readonly ObjectProblem[] = [
    { kind: 'degraded', count: stats.numObjectsDegraded, total: stats.numObjectCopies },
    { kind: 'misplaced', count: stats.numObjectsMisplaced, total: stats.numObjectCopies },
    { kind: 'unfound', count: stats.numObjectsUnfound, total: stats.numObjects },
  ]
  return all.filter(({ count, total }) => count !== 0n && total > 0n)
}

export const objectProblemsJson = (digest: PgMapDigest): JsonRecord =>
  Object.fromEntries<Json>(
    objectProblems(digest).flatMap(({ kind, count, total }): readonly (readonly [string, Json])[] => [
      [`${kind}_objects`, count],
      [`${kind}_total`, total],
      // Computed from the percentage, so that the last digit is rounded as in Ceph.
      [`${kind}_ratio`, jsonFloat(((Number(count) / Number(total)) * 100) / 100)],
    ]),
  )

export const printObjectProblems = (digest: PgMapDigest): readonly string[] =>
  objectProblems(digest).map(
    ({ kind, count, total }) =>
      `${count}/${total} objects ${kind} (${((Number(count) / Number(total)) * 100).toFixed(3)}%)`,
  )

/** An I/O rate or counter. JSON output shows `value` under `key`; plain output shows `text`, unless it is empty. */
interface Rate {
  readonly key: string
  readonly value: bigint
  readonly text: string
}

const KB = 1024n

/** Converts a delta to a rate per second. A negative delta, which occurs when OSDs correct their statistics, gives 0. */
const perSecond =
  ({ stampDelta }: PgMapDigest) =>
  (sum: bigint): bigint => {
    const seconds = stampDelta.sec + stampDelta.nsec / 1e9
    return sum <= 0n || seconds <= 0 ? 0n : BigInt(Math.trunc(Number(sum) / seconds))
  }

const clientRates = (digest: PgMapDigest, sum: ObjectStatSum): readonly Rate[] => {
  const rate = perSecond(digest)
  const [reads, writes] = [rate(sum.numRdKb * KB), rate(sum.numWrKb * KB)]
  const [readOps, writeOps] = [rate(sum.numRd), rate(sum.numWr)]
  if (sum.numRd <= 0n && sum.numWr <= 0n) return []
  return [
    ...(sum.numRd > 0n ? [{ key: 'read_bytes_sec', value: reads, text: `${printBytes(reads)}/s rd` }] : []),
    ...(sum.numWr > 0n
      ? [{ key: 'write_bytes_sec', value: writes, text: `${printBytes(writes)}/s wr` }]
      : []),
    { key: 'read_op_per_sec', value: readOps, text: `${printCount(readOps)} op/s rd` },
    { key: 'write_op_per_sec', value: writeOps, text: `${printCount(writeOps)} op/s wr` },
  ]
}

const recoveryRates = (digest: PgMapDigest, sum: ObjectStatSum): readonly Rate[] => {
  const { numObjectsRecovered: objects, numBytesRecovered: recoveredBytes, numKeysRecovered: keys } = sum
  if (objects <= 0n && recoveredBytes <= 0n && keys <= 0n) return []
  const rate = perSecond(digest)
  return [
    { key: 'recovering_objects_per_sec', value: rate(objects), text: '' },
    {
      key: 'recovering_bytes_per_sec',
      value: rate(recoveredBytes),
      text: `${printBytes(rate(recoveredBytes))}/s`,
    },
    {
      key: 'recovering_keys_per_sec',
      value: rate(keys),
      text: keys > 0n ? `${printCount(rate(keys))} keys/s` : '',
    },
    {
      key: 'num_objects_recovered',
      value: clampToZero(objects),
      text: `${printCount(rate(objects))} objects/s`,
    },
    { key: 'num_bytes_recovered', value: clampToZero(recoveredBytes), text: '' },
    { key: 'num_keys_recovered', value: clampToZero(keys), text: '' },
  ]
}

const clampToZero = (n: bigint): bigint => (n > 0n ? n : 0n)

const cacheRates = (digest: PgMapDigest, sum: ObjectStatSum): readonly Rate[] => {
  const rate = perSecond(digest)
  const byteRates = (key: string, count: bigint, kb: bigint, kind: string): readonly Rate[] =>
    count > 0n ? [{ key, value: rate(kb * KB), text: `${printBytes(rate(kb * KB))}/s ${kind}` }] : []
  const pgCounts = (key: string, count: bigint, kind: string): readonly Rate[] =>
    count > 0n ? [{ key, value: count, text: `${printCount(count)} PGs ${kind}` }] : []
  const promoteRate = rate(sum.numPromote)
  return [
    ...byteRates('flush_bytes_sec', sum.numFlush, sum.numFlushKb, 'flush'),
    ...byteRates('evict_bytes_sec', sum.numEvict, sum.numEvictKb, 'evict'),
    ...(sum.numPromote > 0n
      ? [{ key: 'promote_op_per_sec', value: promoteRate, text: `${printCount(promoteRate)} op/s promote` }]
      : []),
    ...pgCounts('num_flush_mode_low', sum.numFlushModeLow, 'flushing'),
    ...pgCounts('num_flush_mode_high', sum.numFlushModeHigh, 'flushing (high)'),
    ...pgCounts('num_evict_mode_some', sum.numEvictModeSome, 'evicting'),
    ...pgCounts('num_evict_mode_full', sum.numEvictModeFull, 'evicting (full)'),
  ]
}

export const ratesJson = (digest: PgMapDigest): JsonRecord => {
  const { stats } = digest.pgSumDelta
  const rates = [recoveryRates, clientRates, cacheRates].flatMap((computeRates) =>
    computeRates(digest, stats),
  )
  return Object.fromEntries(rates.map(({ key, value }) => [key, value]))
}

/** The `io:` part of `ceph status`; empty without activity. */
export const printRates = (digest: PgMapDigest): string => {
  const { stats } = digest.pgSumDelta
  const line = (heading: string, rates: readonly Rate[]): string => {
    const texts = rates.map(({ text }) => text).filter((text) => text !== '')
    return texts.length === 0 ? '' : `    ${heading}${texts.join(', ')}\n`
  }
  const lines = [
    line('client:   ', clientRates(digest, stats)),
    line('recovery: ', recoveryRates(digest, stats)),
    line('cache:    ', cacheRates(digest, stats)),
  ].join('')
  return lines === '' ? '' : `\n \n  io:\n${lines}`
}
