/** `sync_force --yes-i-really-mean-it`: forces a full store sync at the next start. Source: ceph src/mon/Monitor.cc Monitor::sync_force. */
import { ERRNO } from '#ceph/errno.ts'
import { forceSyncAtNextStart } from '#monitor/commit/sync/drop.ts'
import { isFlagGiven } from '#service/command/consent.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const syncForce = tellCommand({
  signature:
    'sync_force name=validate,type=CephChoices,req=false,strings=--yes-i-really-mean-it,until=16 name=yes_i_really_mean_it,type=CephBool,req=false,since=17',
  help: 'force sync of and clear monitor store',
  audit: 'info',
  run: (turn, command) => {
    // Later releases no longer declare `validate`, but still accept it.
    const isSure =
      command.args.yes_i_really_mean_it ??
      isFlagGiven('--yes-i-really-mean-it', command.fields.get('validate'))
    if (isSure !== true)
      return failed(
        ERRNO.EPERM,
        'are you SURE? this will mean the monitor store will be erased the next time the monitor is restarted.' +
          "  pass '--yes-i-really-mean-it' if you really do.",
      )
    forceSyncAtNextStart(turn)
    return prettyOutput(command, {
      ret: 0,
      msg: 'forcing store sync the next time the monitor starts',
    })
  },
})
