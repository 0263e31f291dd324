/**
 * The health checks of NVMe-oF gateways.
 *
 * Differs (timing): NVMEOF_GATEWAY_DELETING is raised when mon_nvmeofgw_delete_grace has passed; Ceph waits for the map's next change.
 * Source: ceph src/mon/NVMeofGwMap.cc NVMeofGwMap::get_health_checks.
 */
import { HEALTH, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { sortedGroups } from '#ceph/map/nvmeof-gw-map/codec.ts'
import { groupKey } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { Context } from '../contract.ts'
import { storedHealth } from '../health/gather.ts'
import type { NvmeofgwPending } from './state.ts'

const DELETING = 'NVMEOF_GATEWAY_DELETING'

const warning = (code: string, detail: readonly string[], text: string): HealthCheckMap => {
  const check = {
    severity: HEALTH.WARN,
    summary: `${detail.length} ${text}`,
    detail,
    count: BigInt(detail.length),
  }
  return new Map(detail.length === 0 ? [] : [[code, check]])
}

export const gatewayHealth = (
  { steadyMs, options }: Context,
  { map, leaderState }: NvmeofgwPending,
): HealthCheckMap => {
  const single: string[] = []
  const down: string[] = []
  const deleting: string[] = []
  for (const group of sortedGroups(map)) {
    if (group.gateways.size === 1) single.push(`NVMeoF Gateway Group '${group.group}' has 1 gateway.`)
    for (const [id, { availability }] of group.gateways) {
      if (availability === 'unavailable') down.push(`NVMeoF Gateway '${id}' is unavailable.`)
      if (availability !== 'deleting') continue
      const deletedMs = leaderState?.get(groupKey(group))?.contacts.get(id)?.deletedMs ?? steadyMs
      if (steadyMs - deletedMs > options.ms('mon_nvmeofgw_delete_grace'))
        deleting.push(`NVMeoF Gateway '${id}' is in deleting state.`)
    }
  }
  return new Map([
    ...warning(
      'NVMEOF_SINGLE_GATEWAY',
      single,
      'group(s) have only 1 nvmeof gateway; HA is not possible with single gateway.',
    ),
    ...warning(
      'NVMEOF_GATEWAY_DOWN',
      down,
      'gateway(s) are in unavailable state; gateway might be down, try to redeploy.',
    ),
    ...warning(
      DELETING,
      deleting,
      'gateway(s) are in deleting state; namespaces are automatically balanced across remaining gateways, this should take a few minutes.',
    ),
  ])
}

/** Whether a further gateway has been `deleting` for too long since the last commit. */
export const isHealthOutdated = (context: Context, pending: NvmeofgwPending): boolean => {
  const check = gatewayHealth(context, pending).get(DELETING)
  return (
    check !== undefined && check.count > (storedHealth(context.store, 'nvmeofgw').get(DELETING)?.count ?? 0n)
  )
}
