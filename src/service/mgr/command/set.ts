/**
 * `mgr set down true|false`: sets the `down` flag. While the flag is set, no manager is active.
 *
 * Differs (safe): `mgr set down` refuses an invalid value; Ceph never replies.
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::prepare_command.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { MGR_FLAG, NO_MGR_CONTROL } from '#ceph/map/mgr-map/mgr-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { dropActive, promoteStandby, promotionLog, withMap } from '../fail-over.ts'

const BOOLEAN_VALUES: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['1', true],
  ['yes', true],
  ['false', false],
  ['0', false],
  ['no', false],
])

export const mgrSet = serviceCommand({
  service: 'mgr',
  since: RELEASE.quincy,
  signature: 'mgr set name=var,type=CephChoices,strings=down name=val,type=CephString',
  help: 'set mgr parameter <var> to <val>',
  module: 'mgr',
  perms: 'rw',
  update: (context, pendings, request, { args: { var: name, val: value } }) => {
    if (name !== 'down') return replied(request, failed(ERRNO.EINVAL, `unknown variable '${name}'`))
    const isDown = BOOLEAN_VALUES.get(value)
    if (isDown === undefined) return replied(request, failed(ERRNO.EINVAL, `'${value}' is not true or false`))
    const { control = NO_MGR_CONTROL } = pendings.mgr.map
    const flags = isDown ? control.flags | MGR_FLAG.DOWN : control.flags & ~MGR_FLAG.DOWN
    const mgr = withMap(pendings.mgr, { control: { ...control, flags } })
    const changes =
      isDown && mgr.map.activeGid !== 0n
        ? dropActive(context, { mgr, osdmap: pendings.osdmap })
        : { mgr: promoteStandby(context, mgr) }
    return prepared(request, changes, done(), { effects: promotionLog(mgr, changes.mgr) })
  },
})
