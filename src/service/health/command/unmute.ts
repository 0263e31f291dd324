/** `health unmute [<code>]`: removes one mute, or all mutes. Source: ceph src/mon/HealthMonitor.cc prepare_command. */
import { withoutEntry } from '#base/ordered.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared } from '#service/command/reply.ts'

export const healthUnmute = serviceCommand({
  service: 'health',
  signature: 'health unmute name=code,type=CephString,req=false',
  help: 'unmute existing health alert mute(s)',
  module: 'mon',
  perms: 'w',
  update: (_context, { health }, request, { args: { code } }) => {
    const mutes = code === undefined ? new Map() : withoutEntry(health.mutes, code)
    return prepared(request, { health: { ...health, mutes } }, done())
  },
})
