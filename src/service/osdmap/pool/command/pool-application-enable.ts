/** `osd pool application enable`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_command_pool_application. */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import {
  APPLICATIONS_MAX,
  changeApplications,
  refuseApplication as refuse,
  TEXT_LENGTH_MAX,
} from '../application.ts'

export const poolApplicationEnable = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool application enable name=pool,type=CephPoolname name=app,type=CephString,goodchars=[A-Za-z0-9-_.] name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'enable use of an application <app> [cephfs,rbd,rgw] on pool <poolname>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { pool: name, app, yes_i_really_mean_it: isConfirmed = false } = args
    return changeApplications(context, pendings, request, name, (pool) => {
      const { applicationMetadata: apps } = pool
      if (app === '') return refuse(ERRNO.EINVAL, 'application name must be provided')
      if (pool.tierOf >= 0n) return refuse(ERRNO.EINVAL, 'application must be enabled on base tier')
      if (!apps.has(app) && apps.size > 0 && !isConfirmed)
        return refuse(
          ERRNO.EPERM,
          `Are you SURE? Pool '${name}' already has an enabled application;` +
            ' pass --yes-i-really-mean-it to proceed anyway',
        )
      if (!apps.has(app) && apps.size >= APPLICATIONS_MAX)
        return refuse(
          ERRNO.EINVAL,
          `too many enabled applications on pool '${name}'; max ${APPLICATIONS_MAX}`,
        )
      if (app.length > TEXT_LENGTH_MAX)
        return refuse(ERRNO.EINVAL, `application name '${app}' too long; max length ${TEXT_LENGTH_MAX}`)
      return E.right({
        apps: apps.has(app) ? apps : withEntry<string, StringMap>(apps, app, new Map()),
        text: `enabled application '${app}' on pool '${name}'`,
      })
    })
  },
})
