/**
 * `log <text>…`: writes a line to the cluster log on behalf of the client.
 *
 * Differs (safe): `ceph log` always logs at level info. Ceph 16.2.15 reads an undeclared field `level` of the command; an unknown
 * value there aborts every monitor, and does so again after each restart.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::prepare_command.
 */
import { utimeOfMs } from '../../../codec/type/utime.ts'
import { CLOG } from '../../../codec/type/log-entry.ts'
import { serviceCommand } from '../../command.ts'
import { done, prepared } from '../../reply.ts'
import { withLogEntry } from '../state.ts'
import { claimToShow, NO_NAME } from '../../sender.ts'

export const log = serviceCommand({
  service: 'logm',
  signature: 'log name=logtext,type=CephString,n=N',
  help: 'log supplied text to the monitor log',
  module: 'mon',
  perms: 'rw',
  update: (context, { logm: pending }, request, { args: { logtext } }) => {
    const { session } = request
    const entry = {
      name: session.identity.entityName ?? NO_NAME,
      rank: claimToShow(session.claimed),
      addrs: session.addrs.slice(0, 1),
      stamp: utimeOfMs(context.now),
      seq: 0n,
      prio: CLOG.info,
      msg: logtext.join(' '),
      channel: 'cluster',
    }
    return prepared(request, { logm: withLogEntry(pending, entry) }, done())
  },
})
