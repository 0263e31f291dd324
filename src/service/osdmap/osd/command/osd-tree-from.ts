/** `osd tree-from [<epoch>] <bucket> [<states>…]`. */
import { serviceCommand } from '#service/command/command.ts'
import { treeReply } from '../osd-tree.ts'

export const osdTreeFrom = serviceCommand({
  service: 'osdmap',
  signature:
    'osd tree-from name=epoch,type=CephInt,range=0,req=false name=bucket,type=CephString name=states,type=CephChoices,strings=up|down|in|out|destroyed,n=N,req=false',
  help: 'print OSD tree in bucket',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => treeReply(context, command, command.args.bucket),
})
