/** MON_STORE_INCOMPLETE: running monitors that hold no copy of the cluster's data. */
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'

export interface IncompleteStore {
  readonly name: string
  /** The time since the monitor left the quorum, or started. */
  readonly lagMs: number
}

/** Every new monitor begins with an empty store, so that is reported only after this time. */
const INCOMPLETE_GRACE_MS = 5000

const isWorthReporting = ({ lagMs }: IncompleteStore): boolean => lagMs > INCOMPLETE_GRACE_MS

export const incompleteStoreHealth = (
  stores: readonly IncompleteStore[],
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const names = stores.filter(isWorthReporting).map(({ name }) => name)
  if (names.length === 0) return []
  const summary = `${names.length === 1 ? `mon ${names.join()} has` : `mons ${names.join()} have`} no complete store`
  const detail = names.map(
    (name) => `mon.${name} can replace no other monitor until its store sync has finished`,
  )
  return [['MON_STORE_INCOMPLETE', { severity: HEALTH.WARN, summary, detail, count: BigInt(names.length) }]]
}
