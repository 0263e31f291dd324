/**
 * The MON_MEMORY_LOW health check; daemon/memory-policy.ts decides when there is a shortage.
 *
 * Differs (output): a monitor that is near its memory limit raises MON_MEMORY_LOW, and the quorum throttles clients; Ceph has no
 *          such check.
 */
import { printBytes } from '#base/si-units.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { Context } from '../contract.ts'
import type { HealthState } from './state.ts'

export interface MemoryShortage {
  /** Private memory, or the used heap, after caches were dropped and garbage was collected. */
  readonly bytes: number
  readonly limitBytes: number
  readonly limit: 'option' | 'cgroup' | 'heap'
}

const CODE = 'MON_MEMORY_LOW'
const LIMIT_NAMES = {
  option: 'monclave_memory_limit',
  cgroup: 'the memory limit of its cgroup',
  heap: 'the limit of its heap, --max-old-space-size in NODE_OPTIONS',
} as const

export const memoryHealth = ({
  memoryShortage,
  self,
}: Context): readonly (readonly [string, HealthCheck])[] => {
  if (memoryShortage === undefined) return []
  const { bytes, limitBytes, limit } = memoryShortage
  const use = `${printBytes(BigInt(bytes))} of ${printBytes(BigInt(limitBytes))}`
  const summary = 'mon%plurals% %names% %isorare% low on memory'
  const detail = [`mon.${self.name} uses ${use}, so clients are throttled: raise ${LIMIT_NAMES[limit]}`]
  return [[CODE, { severity: HEALTH.WARN, summary, detail, count: 1n }]]
}

/**
 * Whether any of `ranks` reports MON_MEMORY_LOW. All ranks matter, because a write uses memory on every monitor, not only on the client's.
 */
export const isAnyLowOnMemory = ({ quorumChecks }: HealthState, ranks: readonly number[]): boolean =>
  ranks.some((rank) => quorumChecks.get(rank)?.has(CODE) === true)
