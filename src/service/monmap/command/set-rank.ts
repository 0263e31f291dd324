/** `mon set-rank`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { ERRNO } from '#ceph/errno.ts'
import { withMonAtRank } from '#ceph/map/mon-map/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'

export const monSetRank = serviceCommand({
  service: 'monmap',
  signature: 'mon set-rank name=name,type=CephString name=rank,type=CephInt',
  help: 'set the rank for the specified mon',
  module: 'mon',
  perms: 'rw',
  absent: '',
  update: ({ monmap }, pendings, request, { args: { name, rank } }) =>
    monmap.mons.has(name)
      ? changeMonmap(pendings, request, done(), (map) => withMonAtRank(map, name, rank))
      : replied(request, failed(ERRNO.ENOENT, `mon.${name} does not exist in monmap`)),
})
