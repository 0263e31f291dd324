/**
 * `osd set-group <flags> <who>…`, and its deprecated forms `osd add-noup <who>…` and so on.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { changeFlags, changeNamedFlags } from '../group-flag.ts'

export const osdSetGroup = serviceCommand({
  service: 'osdmap',
  signature: 'osd set-group name=flags,type=CephString name=who,type=CephString,n=N',
  help: 'set <flags> for batch osds or crush nodes, <flags> must be a comma-separated subset of {noup,nodown,noin,noout}',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => changeNamedFlags(context, pendings, request, args, true),
})

export const osdAddNoup = serviceCommand({
  service: 'osdmap',
  signature: 'osd add-noup name=ids,type=CephString,n=N',
  help: 'mark osd(s) <id> [<id>...] as noup, or use <all|any> to mark all osds as noup',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NOUP, true),
})

export const osdAddNodown = serviceCommand({
  service: 'osdmap',
  signature: 'osd add-nodown name=ids,type=CephString,n=N',
  help: 'mark osd(s) <id> [<id>...] as nodown, or use <all|any> to mark all osds as nodown',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NODOWN, true),
})

export const osdAddNoin = serviceCommand({
  service: 'osdmap',
  signature: 'osd add-noin name=ids,type=CephString,n=N',
  help: 'mark osd(s) <id> [<id>...] as noin, or use <all|any> to mark all osds as noin',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NOIN, true),
})

export const osdAddNoout = serviceCommand({
  service: 'osdmap',
  signature: 'osd add-noout name=ids,type=CephString,n=N',
  help: 'mark osd(s) <id> [<id>...] as noout, or use <all|any> to mark all osds as noout',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NOOUT, true),
})
