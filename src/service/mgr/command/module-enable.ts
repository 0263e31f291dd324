/**
 * `mgr module enable`. As in Ceph, a success creates a new epoch even when nothing changed.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::prepare_command; src/mon/MgrMap.h all_support_module, can_run_module.
 */
import { ERRNO } from '#ceph/errno.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'
import { withMap } from '../fail-over.ts'
import { alwaysOnModules } from '../modules.ts'

export const mgrModuleEnable = serviceCommand({
  service: 'mgr',
  signature:
    'mgr module enable name=module,type=CephString name=force,type=CephChoices,strings=--force,req=false,until=16 name=force,type=CephBool,req=false,since=17',
  help: 'enable mgr module',
  module: 'mgr',
  perms: 'rw',
  update: (_context, pendings, request, { args: { module, force } }) => {
    const { map } = pendings.mgr
    const reply = earlyReply(map, module, force === true)
    if (reply !== undefined)
      return reply.code === 0 ? prepared(request, { mgr: pendings.mgr }, reply) : replied(request, reply)
    const forceDisabledModules = new Set(map.control?.forceDisabledModules)
    const change =
      map.control !== undefined && forceDisabledModules.delete(module)
        ? { control: { ...map.control, forceDisabledModules } }
        : { modules: new Set(map.modules).add(module) }
    return prepared(request, { mgr: withMap(pendings.mgr, change) }, done())
  },
})

/** Returns the reply if `module` cannot be enabled or is already enabled; otherwise undefined. */
const earlyReply = (map: MgrMap, module: string, force: boolean): CommandReply | undefined => {
  if (module === '') return failed(ERRNO.EINVAL, '')
  const isForcedOff = map.control?.forceDisabledModules?.has(module) === true
  if (alwaysOnModules(map).has(module) && !isForcedOff)
    return done(`module '${module}' is already enabled (always-on)`)
  const info = map.availableModules.find(({ name }) => name === module)
  const hasModule = ({ name }: { readonly name: string }): boolean => name === module
  const isOnAllManagers =
    info !== undefined &&
    [...map.standbys.values()].every((standby) => standby.availableModules.some(hasModule))
  if (!isOnAllManagers && !force)
    return failed(
      ERRNO.ENOENT,
      `all mgr daemons do not support module '${module}', pass --force to force enablement`,
    )
  if (info?.canRun === false && !force)
    return failed(
      ERRNO.ENOENT,
      `module '${module}' reports that it cannot run on the active manager daemon: ` +
        `${info.errorString} (pass --force to force enablement)`,
    )
  return map.modules.has(module) && !isForcedOff ? done(`module '${module}' is already enabled`) : undefined
}
