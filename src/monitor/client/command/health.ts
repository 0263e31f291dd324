/** `health [detail]`: the cluster's health checks. Source: ceph src/mon/HealthMonitor.cc HealthMonitor::get_health_status. */
import { SINCE } from '#ceph/map/release-rule.ts'
import { formatted, streamed, wantsJson } from '#service/command/reply.ts'
import { healthOf } from '#service/health/gather.ts'
import { healthJson, printHealth, printHealthDetail } from '#service/health/status.ts'
import { monitorCommand } from './monitor-command.ts'

export const health = monitorCommand({
  signature: 'health name=detail,type=CephChoices,strings=detail,req=false',
  help: 'show cluster health',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) => {
    const checks = healthOf(context)
    const wantsDetail = command.args.detail === 'detail'
    const reply = formatted(
      command,
      () => ({ ...healthJson(checks, wantsDetail) }),
      () =>
        `${printHealth(checks, context.now)}\n${wantsDetail ? printHealthDetail(checks, context.now) : ''}`,
    )
    return wantsJson(command) && context.release >= SINCE.healthEndsLine ? streamed(reply) : reply
  },
})
