/**
 * `osd unset-group <flags> <who>…`, and its deprecated forms `osd rm-noup <who>…` and so on.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { changeFlags, changeNamedFlags } from '../group-flag.ts'

export const osdUnsetGroup = serviceCommand({
  service: 'osdmap',
  signature: 'osd unset-group name=flags,type=CephString name=who,type=CephString,n=N',
  help: 'unset <flags> for batch osds or crush nodes, <flags> must be a comma-separated subset of {noup,nodown,noin,noout}',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => changeNamedFlags(context, pendings, request, args, false),
})

export const osdRmNoup = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm-noup name=ids,type=CephString,n=N',
  help: 'allow osd(s) <id> [<id>...] to be marked up (if they are currently marked as noup), can use <all|any> to automatically filter out all noup osds',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NOUP, false),
})

export const osdRmNodown = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm-nodown name=ids,type=CephString,n=N',
  help: 'allow osd(s) <id> [<id>...] to be marked down (if they are currently marked as nodown), can use <all|any> to automatically filter out all nodown osds',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NODOWN, false),
})

export const osdRmNoin = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm-noin name=ids,type=CephString,n=N',
  help: 'allow osd(s) <id> [<id>...] to be marked in (if they are currently marked as noin), can use <all|any> to automatically filter out all noin osds',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NOIN, false),
})

export const osdRmNoout = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm-noout name=ids,type=CephString,n=N',
  help: 'allow osd(s) <id> [<id>...] to be marked out (if they are currently marked as noout), can use <all|any> to automatically filter out all noout osds',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { ids } }) =>
    changeFlags(context, pendings, request, ids, OSD_STATE.NOOUT, false),
})
