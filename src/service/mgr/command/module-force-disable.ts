/**
 * `mgr module force disable`: disables an always-on module until `mgr module enable`.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::prepare_command.
 * Differs (accepts): `mgr module force disable` also disables a module that was enabled before it became always on. Ceph refuses that, and
 * also refuses `mgr module disable`.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { NO_MGR_CONTROL } from '#ceph/map/mgr-map/mgr-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withMap } from '../fail-over.ts'
import { alwaysOnModules } from '../modules.ts'

export const mgrModuleForceDisable = serviceCommand({
  service: 'mgr',
  since: RELEASE.reef,
  signature:
    'mgr module force disable name=module,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'force disable a always-on mgr module',
  module: 'mgr',
  perms: 'rw',
  update: (_context, pendings, request, { args: { module, yes_i_really_mean_it: isConfirmed = false } }) => {
    const { map } = pendings.mgr
    const { control = NO_MGR_CONTROL } = map
    if (module === '') return replied(request, failed(ERRNO.EINVAL, "Module name wasn't passed!"))
    if (!alwaysOnModules(map).has(module))
      return replied(request, failed(ERRNO.EINVAL, `Always-on module named "${module}" does not exist`))
    if (control.forceDisabledModules?.has(module) === true)
      return replied(request, done(`Module "${module}" is already disabled`))
    if (!isConfirmed)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          'This command will disable operations and remove commands that other Ceph utilities expect to be available.' +
            ' Do not continue unless your cluster is already experiencing an event due to which it is advised to' +
            ' disable this module as part of troubleshooting.' +
            ' If you are sure that you wish to continue, run again with --yes-i-really-mean-it',
        ),
      )
    const forceDisabledModules = new Set(control.forceDisabledModules).add(module)
    const modules = new Set([...map.modules].filter((name) => name !== module))
    return prepared(
      request,
      { mgr: withMap(pendings.mgr, { modules, control: { ...control, forceDisabledModules } }) },
      done(),
    )
  },
})
