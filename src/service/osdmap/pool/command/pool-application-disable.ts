/** `osd pool application disable`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_command_pool_application. */
import * as E from 'fp-ts/lib/Either.js'
import { withoutEntry } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done } from '#service/command/reply.ts'
import { changeApplications, notEnabledText, refuseApplication } from '../application.ts'

export const poolApplicationDisable = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool application disable name=pool,type=CephPoolname name=app,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'disables use of an application <app> on pool <poolname>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { pool: name, app, yes_i_really_mean_it: isConfirmed = false } = args
    return changeApplications(context, pendings, request, name, ({ applicationMetadata: apps }) => {
      if (!isConfirmed)
        return refuseApplication(
          ERRNO.EPERM,
          'Are you SURE? Disabling an application within a pool might result in loss of application functionality;' +
            ' pass --yes-i-really-mean-it to proceed anyway',
        )
      return apps.has(app)
        ? E.right({ apps: withoutEntry(apps, app), text: `disable application '${app}' on pool '${name}'` })
        : E.left(done(notEnabledText(app, name)))
    })
  },
})
