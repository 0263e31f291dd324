/**
 * Writes the versions of the leader's maps to the cluster log.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::on_active and the same method of the other services.
 */
import { contextOf } from '#monitor/core/context.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { ServiceName } from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'

export const logMaps = (turn: Turn, services: Iterable<ServiceName>): void => {
  const context = contextOf(turn)
  for (const name of services) {
    const text = SERVICES[name].describe?.(context)
    if (text !== undefined) turn.clusterLog('cluster', 'debug', text)
  }
}
