/** `quorum enter`: takes part in elections again. Source: ceph src/mon/Monitor.cc Monitor::do_admin_command. */
import { output } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const quorumEnter = tellCommand({
  signature: 'quorum enter',
  help: 'force monitor back into quorum',
  audit: 'info',
  run: (turn) => {
    turn.update({ participation: 'full' })
    turn.defer({ _tag: 'Bootstrap', reason: 'quorum enter' })
    return output('started responding to quorum, initiated new election\n')
  },
})
