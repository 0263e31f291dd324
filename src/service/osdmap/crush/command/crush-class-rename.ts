/** `osd crush class rename <srcname> <dstname>`. */
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { classIdOfName, renameClass } from '#ceph/map/crush/class-edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushClassRename = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush class rename name=srcname,type=CephString,goodchars=[A-Za-z0-9-_] name=dstname,type=CephString,goodchars=[A-Za-z0-9-_]',
  help: 'rename crush device class <srcname> to <dstname>',
  module: 'osd',
  perms: 'rw',
  absent: '(22) Invalid argument',
  update: (context, pendings, request, { args: { srcname, dstname } }) => {
    const draft = crushDraft(context, pendings)
    const source = classIdOfName(draft, srcname)
    const target = classIdOfName(draft, dstname)
    if (source === undefined && target !== undefined)
      return replied(request, done(`already renamed to '${dstname}'`))
    const errno = source === undefined ? ERRNO.ENOENT : target === undefined ? undefined : ERRNO.EEXIST
    if (errno !== undefined)
      return replied(
        request,
        failed(errno, `fail to rename '${srcname}' to '${dstname}' : ${printErrno(errno)}`),
      )
    renameClass(draft, srcname, dstname)
    return proposeCrush(request, pendings, draft, `rename class '${srcname}' to '${dstname}'`)
  },
})
