/** MON_SPLIT: monitors that `monclave recover` or `restore` has removed are running as a separate quorum. */
import { HEALTH, type HealthCheck } from '../../codec/type/health.ts'
import type { Context } from '../contract.ts'

/** The removed monitors that have reported being in a quorum, keyed by their addresses. */
export type OtherQuorum = ReadonlyMap<string, { readonly name: string; readonly heardMs: number }>

/** Removed monitors are probed at each tick; a report expires after this many ticks. */
const REPORT_TTL_TICKS = 4

export const splitHealth = ({
  otherQuorum,
  steadyMs,
  options,
}: Context): readonly (readonly [code: string, check: HealthCheck])[] => {
  const detail = [...otherQuorum]
    .filter(([, { heardMs }]) => steadyMs - heardMs < REPORT_TTL_TICKS * options.ms('mon_tick_interval'))
    .map(
      ([addrs, { name }]) =>
        `mon.${name} at ${addrs} was removed as lost, but is in another quorum: stop it now, and keep its data directory`,
    )
  const summary = 'a second quorum serves this cluster, and clients may write to either'
  return detail.length === 0
    ? []
    : [['MON_SPLIT', { severity: HEALTH.ERR, summary, detail, count: BigInt(detail.length) }]]
}
