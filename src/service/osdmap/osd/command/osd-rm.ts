/** `osd rm <id>…`: removes OSDs that are down. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { forEachOsd } from '../each-osd.ts'
import { withoutOsd } from '../remove-osd.ts'

// Differs (output): `osd rm` fails if any of its OSDs is up; Ceph reports success if it removes an OSD later in the list.
export const osdRm = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm name=ids,type=CephString,n=N',
  help: 'remove osd(s) <id> [<id>...], or use <any|all> to remove all osds',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: forEachOsd((pending, osd, { context, followsChange }) =>
    osdIsUp(context.services.osdmap.map, osd)
      ? {
          text: `${followsChange ? ', ' : ''}osd.${osd} is still up; must be down before removal. `,
          isAlwaysReported: true,
          errno: ERRNO.EBUSY,
        }
      : {
          pending: withoutOsd(context, pending, osd),
          text: followsChange ? `, osd.${osd}` : `removed osd.${osd}`,
          isAlwaysReported: true,
        },
  ),
})
