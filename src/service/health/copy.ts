/** MON_STORE_INCOMPLETE: running monitors that hold no copy of the cluster's data. Also describes the lag of followers for other checks. */
import { HEALTH, type HealthCheck } from '../../codec/type/health.ts'
import type { Copy } from '../../codec/type/heartbeat.ts'

type Checks = readonly (readonly [code: string, check: HealthCheck])[]

/** Every new monitor begins with an empty store, so that is reported only after this time. */
const INCOMPLETE_GRACE_MS = 5000
/** A lag is rounded up to this many seconds, because each change of a check's text needs a commit. */
const LAG_STEP_SECONDS = 5

export const isWorthReporting = ({ status, lagMs }: Copy): boolean =>
  status !== 'incomplete' || lagMs > INCOMPLETE_GRACE_MS

export const incompleteStoreHealth = (copies: readonly Copy[]): Checks => {
  const names = copies
    .filter((copy) => copy.status === 'incomplete' && isWorthReporting(copy))
    .map(({ name }) => name)
  if (names.length === 0) return []
  const summary = `${names.length === 1 ? `mon ${names.join()} has` : `mons ${names.join()} have`} no complete store`
  const detail = names.map(
    (name) => `mon.${name} can replace no other monitor until its store sync has finished`,
  )
  return [['MON_STORE_INCOMPLETE', { severity: HEALTH.WARN, summary, detail, count: BigInt(names.length) }]]
}

const describeLag = ({ name, status, lagMs }: Copy): string => {
  const seconds = LAG_STEP_SECONDS * Math.max(1, Math.ceil(lagMs / 1000 / LAG_STEP_SECONDS))
  return status === 'current'
    ? `mon.${name} follows the quorum, and is at most ${seconds} s behind`
    : `mon.${name} follows the quorum, but has been behind for about ${seconds} s`
}

/** Adds the lag of each follower among `copies` to the details of the checks that say why it is left out. */
export const withLags = (checks: Checks, copies: readonly Copy[]): Checks => {
  const lines = copies.filter(({ status }) => status !== 'incomplete').map(describeLag)
  return checks.map(([code, check]) => [code, { ...check, detail: [...check.detail, ...lines] }])
}
