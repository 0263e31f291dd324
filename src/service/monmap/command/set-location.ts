/** `mon set_location`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { ERRNO } from '#ceph/errno.ts'
import { replaceMon } from '#ceph/map/mon-map/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'
import { notALocationText, parseLocation } from '../location.ts'
import { memberProblem } from '../stretch.ts'

export const monSetLocation = serviceCommand({
  service: 'monmap',
  signature:
    'mon set_location name=name,type=CephString name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=]',
  help: 'specify location <args> for the monitor <name>, using CRUSH bucket names',
  module: 'mon',
  perms: 'rw',
  absent: '',
  update: (context, pendings, request, { args: { name, args: locationArgs } }) => {
    const { monmap } = context
    const mon = monmap.mons.get(name)
    if (mon === undefined) return replied(request, failed(ERRNO.ENOENT, `mon.${name} does not exist`))
    const crushLoc = parseLocation(locationArgs)
    if (crushLoc.size === 0) return replied(request, failed(ERRNO.EINVAL, notALocationText(locationArgs)))
    const problem = memberProblem(context, replaceMon(monmap, { ...mon, crushLoc }), name)
    return problem === undefined
      ? changeMonmap(pendings, request, done(), (map) => replaceMon(map, { ...mon, crushLoc }))
      : replied(request, failed(ERRNO.EINVAL, problem))
  },
})
