/**
 * The health checks that each monitor runs on itself. It sends the results to the leader, which merges the checks of all monitors.
 *
 * Source: ceph src/mon/HealthMonitor.cc check_member_health, encode_pending.
 */
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { HEALTH, type HealthCheck, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { reclaimHealth } from '../auth/health.ts'
import type { Context } from '../contract.ts'
import { backupHealth } from './backup.ts'
import { diskHealth } from './disk.ts'
import { peonHistoryHealth } from './history.ts'
import { memoryHealth } from './memory.ts'
import { mergeHealth } from './status.ts'

/** The checks of this monitor alone. The %placeholders% in a summary depend on which monitors report the check. */
export const memberHealth = (context: Context): HealthCheckMap =>
  new Map([
    ...diskHealth(context),
    ...memoryHealth(context),
    ...backupHealth(context),
    ...noDownOutIntervalCheck(context),
    ...reclaimHealth(context),
    ...peonHistoryHealth(context),
  ])

const noDownOutIntervalCheck = ({ options, self }: Context): readonly (readonly [string, HealthCheck])[] =>
  options.bool('mon_warn_on_osd_down_out_interval_zero') && options.int('mon_osd_down_out_interval') === 0
    ? [
        [
          'OSD_NO_DOWN_OUT_INTERVAL',
          {
            severity: HEALTH.WARN,
            summary: 'mon%plurals% %names% %hasorhave% mon_osd_down_out_interval set to 0',
            detail: [`mon.${self.name} has mon_osd_down_out_interval set to 0`],
            count: 1n,
          },
        ],
      ]
    : []

/** The merged checks of all monitors, with the %placeholders% of their summaries filled in. */
export const quorumHealth = (
  checks: ReadonlyMap<number, HealthCheckMap>,
  monmap: Pick<MonMap, 'ranks'>,
): HealthCheckMap => {
  const inRankOrder = sortedEntries(checks, byNumber)
  return new Map(
    [...mergeHealth(inRankOrder.map(([, monChecks]) => monChecks))].map(([code, check]) => {
      const names = inRankOrder
        .filter(([, monChecks]) => monChecks.has(code))
        .map(([rank]) => monmap.ranks[rank] ?? '')
      return [
        code,
        { ...check, summary: withPlaceholdersFilled(check.summary, names.sort(byBytes)) },
      ] as const
    }),
  )
}

const withPlaceholdersFilled = (summary: string, names: readonly string[]): string => {
  const isPlural = names.length > 1
  return summary
    .replaceAll('%hasorhave%', isPlural ? 'have' : 'has')
    .replaceAll('%names%', () => names.join(','))
    .replaceAll('%plurals%', isPlural ? 's' : '')
    .replaceAll('%isorare%', isPlural ? 'are' : 'is')
}
