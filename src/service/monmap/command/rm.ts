/**
 * `mon rm`, `mon remove`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 *
 * Differs (output): `mon rm` replies with the removed monitor's addresses and the number of monitors that remain; Ceph's reply is empty.
 */
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { removeMon } from '#ceph/map/mon-map/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'

export const monRm = serviceCommand({
  service: 'monmap',
  signature: 'mon rm name=name,type=CephString',
  help: 'remove monitor named <name>',
  module: 'mon',
  perms: 'rw',
  update: ({ monmap }, pendings, request, { args: { name } }) => {
    const mon = monmap.mons.get(name)
    if (mon === undefined)
      return replied(request, done(`mon.${name} does not exist or has already been removed`))
    if (monmap.mons.size === 1)
      return replied(request, failed(ERRNO.EINVAL, `error: refusing removal of last monitor ${name}`))
    if (monmap.stretchModeEnabled && name === monmap.tiebreakerMon)
      return replied(request, failed(ERRNO.EINVAL, "you cannot remove stretch mode's tiebreaker monitor"))
    const reply = done(
      `removing mon.${name} at ${printAddrvec(mon.publicAddrs)}, there will be ${monmap.mons.size - 1} monitors`,
    )
    return changeMonmap(pendings, request, reply, (map) => removeMon(map, name))
  },
})

export const monRemove = {
  ...monRm,
  signature: 'mon remove name=name,type=CephString',
  help: 'remove monitor named <name>',
  flags: COMMAND_FLAG.deprecated,
}
