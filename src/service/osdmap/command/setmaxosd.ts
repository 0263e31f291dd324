/** `osd setmaxosd <n>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '../pending.ts'

export const osdSetmaxosd = serviceCommand({
  service: 'osdmap',
  signature: 'osd setmaxosd name=newmax,type=CephInt,range=0',
  help: 'set new maximum osd value',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { newmax } }) => {
    const { map } = context.services.osdmap
    const limit = context.options.int('mon_max_osd')
    if (newmax > limit)
      return replied(
        request,
        failed(ERRNO.ERANGE, `cannot set max_osd to ${newmax} which is > conf.mon_max_osd (${limit})`),
      )
    const cutOff = Array.from({ length: map.osds.length - newmax }, (_, i) => newmax + i)
    const osdInUse = cutOff.find((osd) => osdExists(map, osd))
    if (osdInUse !== undefined)
      return replied(
        request,
        failed(
          ERRNO.EBUSY,
          `cannot shrink max_osd to ${newmax} because osd.${osdInUse} (and possibly others) still in use`,
        ),
      )
    const osdmap = withInc(pendings.osdmap, { newMaxOsd: newmax })
    return prepared(request, { osdmap }, done(`set new max_osd = ${newmax}`))
  },
})
