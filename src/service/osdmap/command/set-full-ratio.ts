/** `osd set-full-ratio <ratio>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { serviceCommand } from '#service/command/command.ts'
import { setRatio } from '../full-ratio.ts'

export const osdSetFullRatio = serviceCommand({
  service: 'osdmap',
  signature: 'osd set-full-ratio name=ratio,type=CephFloat,range=0.0|1.0',
  help: 'set usage ratio at which OSDs are marked full',
  module: 'osd',
  perms: 'rw',
  update: (_context, pendings, request, { prefix, args: { ratio } }) =>
    setRatio(pendings, request, prefix, 'newFullRatio', ratio),
})
