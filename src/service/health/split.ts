/**
 * MON_SPLIT: this cluster has, or has had, a second quorum. It is an error while monitors that `monclave recover` or `restore` has removed
 * run as a quorum of their own.
 *
 * The other quorum may be gone within seconds, and its writes with it. So the leader commits a config-key for each peer that has
 * committed other values, and the check remains as a warning until an operator removes that key.
 *
 * Keys: mon_config_key/monclave/split/NAME = when and where that monitor was heard.
 */
import { shellQuote } from '#base/shell-quote.ts'
import { oneLine } from '#base/text.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { Context, ServicePendings, UpdateResult } from '../contract.ts'
import { KV_PREFIX, withChanges } from '../kv/state.ts'
import { isRecent } from './history.ts'

/** The removed monitors that have reported being in a quorum, keyed by their addresses. */
export type OtherQuorum = ReadonlyMap<string, { readonly name: string; readonly heardMs: number }>

/** Removed monitors are probed at each tick; a report expires after this many ticks. */
const REPORT_TTL_TICKS = 4

export const SPLIT_KEYS = 'monclave/split/'
const SPLIT_KEYS_END = 'monclave/split0'
/** The most records that are committed or shown, and the longest name or text of one. */
const SPLIT_RECORDS_MAX = 16
const CHARS_MAX = 200

const recordsOf = ({ store }: Context): ReadonlyMap<string, Buffer> => {
  const records = new Map<string, Buffer>()
  for (const [key, value] of store.range(KV_PREFIX, SPLIT_KEYS, SPLIT_KEYS_END))
    if (records.set(key, value).size >= SPLIT_RECORDS_MAX) break
  return records
}

/** Called at every tick of the leader: proposes a record for each peer with other values that it has heard lately. */
export const recordSplits = (context: Context, pendings: ServicePendings): UpdateResult | undefined => {
  const { refusedPeers, steadyMs, options, now } = context
  const peers = [...refusedPeers.values()].filter(
    ({ difference, heardMs }) => difference === 'values' && isRecent(heardMs, steadyMs, options),
  )
  if (peers.length === 0) return undefined
  const records = recordsOf(context)
  const changes = peers
    .map(
      ({ name, addrs }) =>
        [
          SPLIT_KEYS + oneLine(name, CHARS_MAX),
          Buffer.from(`heard ${new Date(now).toISOString()} at ${printAddrvec(addrs)}`),
        ] as const,
    )
    .filter(([key]) => !records.has(key))
    .slice(0, SPLIT_RECORDS_MAX - records.size)
  if (changes.length === 0) return undefined
  return {
    _tag: 'Prepared',
    pendings: { kv: withChanges(pendings.kv, changes) },
    effects: [],
    afterCommit: [],
  }
}

const describeRecord = ([key, value]: readonly [string, Buffer]): string => {
  const name = oneLine(key.slice(SPLIT_KEYS.length), CHARS_MAX)
  return (
    `mon.${name} (${oneLine(value.toString(), CHARS_MAX)}) has committed other values, so its data directory may have acknowledged ` +
    `writes that this cluster lacks; to clear this warning: ceph config-key rm ${shellQuote(SPLIT_KEYS + name)}`
  )
}

export const splitHealth = (context: Context): readonly (readonly [code: string, check: HealthCheck])[] => {
  const { otherQuorum, steadyMs, options } = context
  const running = [...otherQuorum]
    .filter(([, { heardMs }]) => steadyMs - heardMs < REPORT_TTL_TICKS * options.ms('mon_tick_interval'))
    .map(
      ([addrs, { name }]) =>
        `mon.${name} at ${addrs} was removed as lost, but is in another quorum: stop it now, and keep its data directory`,
    )
  const detail = [...running, ...[...recordsOf(context)].map(describeRecord)]
  const [severity, summary] =
    running.length > 0
      ? [HEALTH.ERR, 'a second quorum serves this cluster, and clients may write to either']
      : [HEALTH.WARN, 'two quorums have committed different values']
  return detail.length === 0
    ? []
    : [['MON_SPLIT', { severity, summary, detail, count: BigInt(detail.length) }]]
}
