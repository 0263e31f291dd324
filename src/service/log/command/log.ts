/**
 * `log <text>…`: writes a line to the cluster log on behalf of the client.
 *
 * The signature lacks the argument `level`, with which radosgw sends its warnings (ceph src/rgw/driver/rados/rgw_tools.cc rgw_clog_warn).
 *
 * Differs (safe): `log` with an unknown `level` logs at level info. In Ceph 16.2.15 such a line aborts every monitor, and does so again
 * after each restart.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::prepare_command.
 */
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared } from '#service/command/reply.ts'
import { claimToShow, NO_NAME } from '#service/message/sender.ts'
import { levelOfName } from '../level.ts'
import { withLogEntry } from '../state.ts'

export const log = serviceCommand({
  service: 'logm',
  signature: 'log name=logtext,type=CephString,n=N',
  help: 'log supplied text to the monitor log',
  module: 'mon',
  perms: 'rw',
  undeclared: ['level'],
  update: (context, { logm: pending }, request, { args: { logtext }, fields }) => {
    const level = fields.get('level')
    const { session } = request
    const entry = {
      name: session.identity.entityName ?? NO_NAME,
      rank: claimToShow(session.claimed),
      addrs: session.addrs.slice(0, 1),
      stamp: utimeOfMs(context.now),
      seq: 0n,
      prio: (typeof level === 'string' ? levelOfName(level) : undefined) ?? CLOG.info,
      msg: logtext.join(' '),
      channel: 'cluster',
    }
    return prepared(request, { logm: withLogEntry(pending, entry) }, done())
  },
})
