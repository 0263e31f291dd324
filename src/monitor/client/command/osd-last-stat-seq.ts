/**
 * `osd last-stat-seq <id>`: sequence number of an OSD's newest statistics, from the manager's last report.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command, which also returns no output in the JSON formats.
 */
import { output, wantsJson } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const osdLastStatSeq = monitorCommand({
  signature: 'osd last-stat-seq name=id,type=CephOsdName',
  help: 'get the last pg stats sequence number reported for this osd',
  module: 'osd',
  perms: 'r',
  run: ({ services }, _context, command) =>
    output(wantsJson(command) ? '' : `${services.mgrstat.digest.osdLastSeq[command.args.id] ?? 0n}\n`),
})
