/** Applies new option values, and restarts the timers that depend on a changed option. */
import type { Options } from '#ceph/config/options.ts'
import { scheduleScrub } from '#monitor/commit/scrub/scrub.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { scheduleOverallHealth } from '../log/health-log.ts'

export const adoptOptions = (turn: Turn<'option'>, options: Options): void => {
  const { config, phase, scrub } = turn.state
  turn.update({ config: { ...config, options } })
  const isChanged = (name: string): boolean => config.options.text(name) !== options.text(name)
  if (HEALTH_LOG_OPTIONS.some(isChanged) && phase === 'leader') scheduleOverallHealth(turn)
  if (isChanged('mon_scrub_interval') && scrub === undefined) scheduleScrub(turn)
}

const HEALTH_LOG_OPTIONS = ['mon_health_to_clog', 'mon_health_to_clog_interval']
