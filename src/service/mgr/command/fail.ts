/**
 * `mgr fail [who]`: fails a manager, given by name or global id; a standby takes over. As in Ceph, this creates a new epoch
 * even when there is no such manager.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::prepare_command.
 */
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { dropActive, dropStandby, type FailoverPendings, promoteStandby, promotionLog } from '../fail-over.ts'

export const mgrFail = serviceCommand({
  service: 'mgr',
  signature: 'mgr fail name=who,type=CephString,req=false',
  help: 'treat the named manager daemon as failed',
  module: 'mgr',
  perms: 'rw',
  update: (context, pendings, request, { args: { who } }) => {
    const { mgr, osdmap } = pendings
    const { activeName } = mgr.map
    const name = who ?? activeName
    const afterFailure = name === '' ? undefined : failManager(context, { mgr, osdmap }, name)
    if (afterFailure !== undefined) {
      const next = promoteStandby(context, afterFailure.mgr)
      return prepared(request, { ...afterFailure, mgr: next }, done(), { effects: promotionLog(mgr, next) })
    }
    const why = who === undefined ? 'Currently no active mgr' : `Daemon not found '${who}', already failed?`
    return prepared(request, { mgr }, done(why))
  },
})

/** Drops the manager with the name or global id `who`; returns undefined if there is none. */
const failManager = (
  context: Context,
  managers: FailoverPendings,
  who: string,
): (Partial<FailoverPendings> & Pick<FailoverPendings, 'mgr'>) | undefined => {
  const { activeGid, activeName, standbys } = managers.mgr.map
  const gid = /^\d+$/.test(who) ? BigInt(who) : undefined
  if (activeGid !== 0n && (gid === undefined ? activeName === who : activeGid === gid))
    return dropActive(context, managers)
  const standby = [...standbys.values()].find((s) => (gid === undefined ? s.name === who : s.gid === gid))
  return standby === undefined ? undefined : { mgr: dropStandby(managers.mgr, standby.gid) }
}
