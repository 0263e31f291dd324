/** `osd pool application rm`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_command_pool_application. */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done } from '#service/command/reply.ts'
import { changeApplications, notEnabledText, refuseApplication as refuse } from '../application.ts'

export const poolApplicationRm = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool application rm name=pool,type=CephPoolname name=app,type=CephString name=key,type=CephString',
  help: 'removes application <app> metadata key <key> on pool <poolname>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name, app, key } }) =>
    changeApplications(context, pendings, request, name, ({ applicationMetadata: apps }) => {
      if (key === 'all') return refuse(ERRNO.EINVAL, "key cannot be 'all'")
      const keys = apps.get(app)
      if (keys === undefined) return refuse(ERRNO.ENOENT, notEnabledText(app, name))
      return keys.has(key)
        ? E.right({
            apps: withEntry(apps, app, withoutEntry(keys, key)),
            text: `removed application '${app}' key '${key}' on pool '${name}'`,
          })
        : E.left(done(`application '${app}' on pool '${name}' does not have key '${key}'`))
    }),
})
