/**
 * `osd set-allow-crimson`: lets crimson OSDs join the cluster.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, failed, prepared, replied } from '#service/command/reply.ts'
import { withInc } from '../pending.ts'

export const osdSetAllowCrimson = serviceCommand({
  service: 'osdmap',
  since: RELEASE.reef,
  signature: 'osd set-allow-crimson name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'Allow crimson-osds to boot and join the cluster.  Note, crimson-osd is not yet considered stable and may crash or cause data loss -- should be avoided outside of testing and development.  This setting is irrevocable',
  module: 'osd',
  perms: 'rw',
  update: ({ options, services }, { osdmap }, request, { args }) => {
    const isEnabled = options
      .string('enable_experimental_unrecoverable_data_corrupting_features')
      .split(/[;,= \t]+/)
      .some((name) => name === 'crimson' || name === '*')
    if (!isEnabled || args.yes_i_really_mean_it !== true)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          'This command will allow usage of crimson-osd osd daemons.  ' +
            'crimson-osd is not considered stable and will likely cause crashes or data corruption.  ' +
            'At this time, crimson-osd is mainly useful for performance evaluation, testing, and development.  ' +
            "If you are sure, add --yes-i-really-mean-it and add 'crimson' to the experimental features config.  " +
            'This setting is irrevocable.',
        ),
      )
    return services.osdmap.map.allowCrimson === true
      ? replied(request, done())
      : prepared(request, { osdmap: withInc(osdmap, { newAllowCrimson: true }) }, done())
  },
})
