/** `osd tree [<epoch>] [<states>…]`. */
import { serviceCommand } from '#service/command/command.ts'
import { treeReply } from '../osd-tree.ts'

export const osdTree = serviceCommand({
  service: 'osdmap',
  signature:
    'osd tree name=epoch,type=CephInt,range=0,req=false name=states,type=CephChoices,strings=up|down|in|out|destroyed,n=N,req=false',
  help: 'print OSD tree',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => treeReply(context, command),
})
