/** Trims old versions of services from the store, by a proposal. */
import type { OptionsView } from '#ceph/config/view.ts'
import { compact, erase, putU64, type Op } from '#ceph/store/transaction.ts'
import { contextOf } from '#monitor/core/context.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { SERVICE_ORDER, type Context, type ServiceName, type ServicePendings } from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'

/**
 * Erases old versions of services that have enough of them to be worth a trim.
 *
 * Source: ceph src/mon/PaxosService.cc PaxosService::maybe_trim, trim.
 */
export const maybeTrim = (turn: Turn<'commit'>): void => {
  const context = contextOf(turn)
  const ops = SERVICE_ORDER.flatMap((name) => serviceTrimOps(context, turn.state.pendings, name))
  if (ops.length === 0) return
  turn.update({ extraOps: [...turn.state.extraOps, ...ops], mustPropose: true })
}

const serviceTrimOps = <N extends ServiceName>(
  context: Context,
  pendings: ServicePendings | undefined,
  name: N,
): readonly Op[] => {
  const service = SERVICES[name]
  const { firstCommitted } = context.services[name]
  const trimTarget = service.trimTo?.(context, pendings?.[name]) ?? 0n
  const count = trimCount(context.options, trimTarget - firstCommitted)
  if (firstCommitted === 0n || count <= 0n) return []
  const to = firstCommitted + count
  // Checking each version for a full map would read hundreds of old osdmaps. Erasing an absent key is harmless.
  const hasFulls = context.store.u64(name, 'full_latest') > 0n
  const ops: Op[] = []
  for (let v = firstCommitted; v < to; v++) {
    ops.push(erase(name, v.toString()))
    if (hasFulls) ops.push(erase(name, `full_${v}`))
  }
  return [
    ...ops,
    ...(context.options.bool('mon_compact_on_trim')
      ? ['', 'full_'].map((start) => compact(name, `${start}${firstCommitted - 1n}`, `${start}${to}`))
      : []),
    ...(service.trimExtra?.(context, firstCommitted, to) ?? []),
    putU64(name, 'first_committed', to),
  ]
}

/**
 * How many of the trimmable versions are erased at once: none while there are few, and more than paxos_service_trim_max when
 * there are so many that trimming would never catch up.
 */
export const trimCount = (options: OptionsView, trimmableCount: bigint): bigint => {
  const min = options.int('paxos_service_trim_min')
  const max = options.int('paxos_service_trim_max')
  const count = Number(trimmableCount)
  if (count < min) return 0n
  if (max === 0 || count < max) return trimmableCount
  if (count < max * 1.5) return BigInt(max)
  const catchUpCount = Math.floor((max + count) / 2)
  const multiplier = options.int('paxos_service_trim_max_multiplier')
  return BigInt(multiplier === 0 ? catchUpCount : Math.min(catchUpCount, max * multiplier))
}
