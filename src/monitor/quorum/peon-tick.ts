/**
 * A peon's reports to the leader at each tick: its own health checks, that it is running out of global ids, and which
 * entities have used their pending keys.
 *
 * Source: ceph src/mon/HealthMonitor.cc check_member_health, src/mon/AuthMonitor.cc AuthMonitor::tick.
 */
import { shouldIncreaseMax } from '#ceph/auth/global-id.ts'
import { NO_HEALTH_CHECKS } from '#ceph/codec/type/health.ts'
import { sameChecks } from '#service/health/codec.ts'
import { memberHealth } from '#service/health/member.ts'
import { contextOf } from '../core/context.ts'
import type { Turn } from '../core/turn.ts'
import { sendToRank } from './peer.ts'

export const tickPeon = (turn: Turn): void => {
  const { phase, quorum, rank, services, globalIds, usedPendingKeys } = turn.state
  if (phase !== 'peon') return
  const context = contextOf(turn)
  const healthChecks = memberHealth(context)
  const committed = services.health.quorumChecks.get(rank) ?? NO_HEALTH_CHECKS
  if (!sameChecks(healthChecks, committed))
    sendToRank(turn, quorum.leader, { _tag: 'MMonHealthChecks', version: 1n, healthChecks })
  if (shouldIncreaseMax(globalIds, BigInt(context.options.int('mon_globalid_prealloc'))))
    sendToRank(turn, quorum.leader, { _tag: 'MMonGlobalID', version: 0n, oldMaxId: globalIds.max })
  if (usedPendingKeys.size > 0)
    sendToRank(turn, quorum.leader, { _tag: 'MMonUsedPendingKeys', version: 0n, used: usedPendingKeys })
}
