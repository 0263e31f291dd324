/** `osd set-nearfull-ratio <ratio>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { serviceCommand } from '#service/command/command.ts'
import { setRatio } from '../full-ratio.ts'

export const osdSetNearfullRatio = serviceCommand({
  service: 'osdmap',
  signature: 'osd set-nearfull-ratio name=ratio,type=CephFloat,range=0.0|1.0',
  help: 'set usage ratio at which OSDs are marked near-full',
  module: 'osd',
  perms: 'rw',
  update: (_context, pendings, request, { prefix, args: { ratio } }) =>
    setRatio(pendings, request, prefix, 'newNearfullRatio', ratio),
})
