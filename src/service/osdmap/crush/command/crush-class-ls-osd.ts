/** `osd crush class ls-osd <class>`: lists the OSD ids in a device class. */
import { classOfItem } from '#ceph/map/crush/tree.ts'
import { serviceCommand } from '#service/command/command.ts'
import { linesOrJson } from '#service/osdmap/output.ts'

export const crushClassLsOsd = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush class ls-osd name=class,type=CephString,goodchars=[A-Za-z0-9-_],until=16 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=17,until=17 name=class,type=CephString,goodchars=[A-Za-z0-9-_],since=18,until=19 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=20',
  help: 'list all osds belonging to the specific <class>',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { crush } = services.osdmap.map
    const osds = [...crush.deviceClasses.keys()]
      .filter((id) => id >= 0 && classOfItem(crush, id) === command.args.class)
      .sort((a, b) => a - b)
    return linesOrJson(
      command,
      () => osds,
      () => osds.join('\n'),
    )
  },
})
