/** `osd pause`: suspends client reads and writes. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { serviceCommand } from '#service/command/command.ts'
import { changeFlag, PAUSE_FLAGS } from '../flag.ts'

export const osdPause = serviceCommand({
  service: 'osdmap',
  signature: 'osd pause',
  help: 'pause osd',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => changeFlag(context, pendings, request, PAUSE_FLAGS, true),
})
