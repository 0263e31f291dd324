/**
 * `mds fail WHO`: removes a daemon from its rank, so that a standby takes over.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { printSender } from '#service/message/sender.ts'
import { daemonOfArg } from '../daemon-arg.ts'
import { daemonCommand, mayChangeDaemon, PERMISSION_DENIED } from '../daemon-command.ts'
import { propose, noChange } from '../outcome.ts'
import { withDaemonFailed } from '../remove-daemon.ts'
import { riskyFailRefusal } from '../risky-fail.ts'

export const mdsFail = daemonCommand({
  signature:
    'mds fail name=role_or_gid,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false,since=18',
  help: 'Mark MDS failed: trigger a failover if a standby is available',
  module: 'mds',
  perms: 'rw',
  change: (change, { role_or_gid: who, yes_i_really_mean_it: isConfirmed = false }) => {
    const { context, pendings, session, map } = change
    const found = daemonOfArg(map, who)
    if (E.isLeft(found))
      return noChange(
        `${found.left}MDS named '${who}' does not exist, is not up or you lack the permission to see.`,
      )
    const { gid, name } = found.right
    if (!mayChangeDaemon(change, found.right)) return PERMISSION_DENIED
    const refusal = riskyFailRefusal(context, [gid], isConfirmed)
    if (refusal !== undefined) return refusal
    return propose(withDaemonFailed(context, pendings, gid), `failed mds gid ${gid}`, [
      `daemon mds.${name} marked failed by ${printSender(session)}`,
    ])
  },
})
