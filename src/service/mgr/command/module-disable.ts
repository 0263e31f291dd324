/**
 * `mgr module disable`. A success creates a new epoch even when nothing changed.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::prepare_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { alwaysOnModules, withModules } from '../modules.ts'

export const mgrModuleDisable = serviceCommand({
  service: 'mgr',
  signature: 'mgr module disable name=module,type=CephString',
  help: 'disable mgr module',
  module: 'mgr',
  perms: 'rw',
  update: (context, pendings, request, { args: { module } }) => {
    const { map } = pendings.mgr
    if (module === '') return replied(request, failed(ERRNO.EINVAL, ''))
    if (alwaysOnModules(map).has(module)) {
      const text = `module '${module}' cannot be disabled (always-on)`
      const hint = ", use 'ceph mgr module force disable' command to disable an always-on module"
      return replied(
        request,
        context.release >= SINCE.forceDisabledModules
          ? failed(ERRNO.EPERM, text + hint)
          : failed(ERRNO.EINVAL, text),
      )
    }
    if (!map.modules.has(module))
      return prepared(request, { mgr: pendings.mgr }, done(`module '${module}' is already disabled`))
    const remaining = [...map.modules].filter((name) => name !== module)
    return prepared(request, withModules(pendings, remaining), done())
  },
})
