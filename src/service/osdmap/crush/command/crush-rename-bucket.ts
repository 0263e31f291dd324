/**
 * `osd crush rename-bucket <srcname> <dstname>`.
 *
 * Differs (safe): in stretch mode, `osd crush rename-bucket` refuses to rename a site that has monitors. Ceph renames it; the site's
 * OSDs then no longer match their monitors' location, and the loss of a site aborts the leader.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::crush_rename_bucket, check_for_dead_crush_zones.
 */
import { ERRNO } from '#ceph/errno.ts'
import { isValidCrushName } from '#ceph/map/crush/edit.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { monsAtSite } from '#service/osdmap/stretch/site.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushRenameBucket = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush rename-bucket name=srcname,type=CephString,goodchars=[A-Za-z0-9-_.] name=dstname,type=CephString,goodchars=[A-Za-z0-9-_.]',
  help: 'rename bucket <srcname> to <dstname>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { srcname, dstname } }) => {
    const draft = crushDraft(context, pendings)
    const id = draft.idOfName(srcname)
    const isTaken = draft.idOfName(dstname) !== undefined
    const missingText = `srcname = '${srcname}' does not exist`
    // A repeated request finds the bucket already renamed.
    if (id === undefined && isTaken) {
      const reply = done(`${missingText} and dstname = '${dstname}' already exists`)
      return context.release >= SINCE.quietRepeatedRename
        ? replied(request, reply)
        : prepared(request, { osdmap: pendings.osdmap }, reply)
    }
    if (id === undefined) return replied(request, failed(ERRNO.ENOENT, missingText))
    if (isTaken) return replied(request, failed(ERRNO.EEXIST, `dstname = '${dstname}' already exists`))
    if (!isValidCrushName(dstname))
      return replied(request, failed(ERRNO.EINVAL, `dstname = '${dstname}' does not match [-_.0-9a-zA-Z]+`))
    if (id >= 0)
      return replied(
        request,
        failed(ERRNO.ENOTDIR, `srcname = '${srcname}' is not a bucket because its id = ${id} is >= 0`),
      )
    const mons = monsAtSite(context, srcname)
    if (mons.length > 0)
      return replied(
        request,
        failed(ERRNO.EBUSY, `in stretch mode, '${srcname}' is in the location of mon.${mons.join(', mon.')}`),
      )
    draft.itemNames.set(id, dstname)
    return proposeCrush(request, pendings, draft, `renamed bucket ${srcname} into ${dstname}`)
  },
})
