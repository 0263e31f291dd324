/** `osd pool application set`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_command_pool_application. */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import {
  changeApplications,
  KEYS_MAX,
  notEnabledText,
  refuseApplication as refuse,
  TEXT_LENGTH_MAX,
} from '../application.ts'

export const poolApplicationSet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool application set name=pool,type=CephPoolname name=app,type=CephString name=key,type=CephString,goodchars=[A-Za-z0-9-_.] name=value,type=CephString,goodchars=[A-Za-z0-9-_.=]',
  help: 'sets application <app> metadata key <key> to <value> on pool <poolname>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name, app, key, value } }) =>
    changeApplications(context, pendings, request, name, (pool) => {
      if (key === 'all') return refuse(ERRNO.EINVAL, "key cannot be 'all'")
      if (value === 'all') return refuse(ERRNO.EINVAL, "value cannot be 'all'")
      if (pool.tierOf >= 0n) return refuse(ERRNO.EINVAL, 'application metadata must be set on base tier')
      const keys = pool.applicationMetadata.get(app)
      if (keys === undefined) return refuse(ERRNO.ENOENT, notEnabledText(app, name))
      if (key === '') return refuse(ERRNO.EINVAL, 'key must be provided')
      if (!keys.has(key) && keys.size >= KEYS_MAX)
        return refuse(
          ERRNO.EINVAL,
          `too many keys set for application '${app}' on pool '${name}'; max ${KEYS_MAX}`,
        )
      // Ceph's message has the application's name in place of the key.
      if (key.length > TEXT_LENGTH_MAX)
        return refuse(ERRNO.EINVAL, `key '${app}' too long; max length ${TEXT_LENGTH_MAX}`)
      if (value.length > TEXT_LENGTH_MAX)
        return refuse(ERRNO.EINVAL, `value '${value}' too long; max length ${TEXT_LENGTH_MAX}`)
      return E.right({
        apps: withEntry(pool.applicationMetadata, app, withEntry(keys, key, value)),
        text: `set application '${app}' key '${key}' to '${value}' on pool '${name}'`,
      })
    }),
})
