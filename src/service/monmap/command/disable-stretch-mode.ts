/**
 * `mon disable_stretch_mode`: resets all pools to the default size, min_size and CRUSH rule, or to the rule that the command specifies.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 * Differs (output): `mon disable_stretch_mode` asks for confirmation in other words than Ceph, and warns that data may move.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withStretchModeDisabled } from '#service/osdmap/stretch/disable.ts'
import { withMonmap } from '../change.ts'

export const monDisableStretchMode = serviceCommand({
  service: 'monmap',
  since: RELEASE.reef,
  signature:
    'mon disable_stretch_mode name=crush_rule,type=CephString,req=false name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'disable stretch mode, reverting to normal peering rules',
  module: 'mon',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { crush_rule: rule = '', yes_i_really_mean_it: isConfirmed = false } = args
    if (!context.monmap.stretchModeEnabled)
      return replied(request, failed(ERRNO.EINVAL, 'stretch mode is already disabled'))
    if (!isConfirmed)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          'This gives every pool the default size, min_size and crush rule, which can move a lot of data.' +
            ' Pass --yes-i-really-mean-it if you really wish to continue.',
        ),
      )
    const osdmap = withStretchModeDisabled(context, pendings.osdmap, rule)
    if (E.isLeft(osdmap)) return osdmap
    const monmap = withMonmap(pendings.monmap, (map) => ({
      ...map,
      tiebreakerMon: '',
      disallowedLeaders: new Set<string>(),
      stretchMarkedDownMons: new Set<string>(),
      stretchModeEnabled: false,
    }))
    return prepared(request, { osdmap: osdmap.right, monmap }, done())
  },
})
