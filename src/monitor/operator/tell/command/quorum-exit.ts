/**
 * `quorum exit`: the others form a quorum without this monitor, until `quorum enter` or its next start. A cluster's only
 * monitor continues to lead, as in Ceph.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::do_admin_command.
 */
import { output } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const quorumExit = tellCommand({
  signature: 'quorum exit',
  help: 'force monitor out of the quorum',
  audit: 'info',
  run: (turn) => {
    if (turn.state.participation === 'full') {
      turn.update({ participation: 'leaving' })
      turn.defer({ _tag: 'Bootstrap', reason: 'quorum exit' })
    }
    return output('stopped responding to quorum, initiated new election\n')
  },
})
