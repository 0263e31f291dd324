/**
 * `heap …`: commands to tcmalloc, which this program does not use. Only `heap release` has a counterpart: it empties the store's caches,
 * and returns unused memory to the system. Source: ceph src/mon/Monitor.cc Monitor::do_admin_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { failed, output } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const heap = tellCommand({
  signature:
    'heap name=heapcmd,type=CephChoices,strings=dump|start_profiler|stop_profiler|release|stats name=value,type=CephString,req=false',
  help: 'show heap usage info (available only if compiled with tcmalloc)',
  audit: 'info',
  run: (turn, { args }) => {
    if (args.heapcmd !== 'release')
      return failed(ERRNO.ENOTSUP, 'could not issue heap profiler command -- not using tcmalloc!')
    turn.emit({ _tag: 'Maintain', task: 'ReleaseMemory' })
    return output('returning unused memory to the system\n')
  },
})
