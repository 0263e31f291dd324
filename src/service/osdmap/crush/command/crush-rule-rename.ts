/** `osd crush rule rename <srcname> <dstname>`. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'
import { ruleIdOfName } from '../crush-rule-start.ts'

export const crushRuleRename = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush rule rename name=srcname,type=CephString,goodchars=[A-Za-z0-9-_.] name=dstname,type=CephString,goodchars=[A-Za-z0-9-_.]',
  help: 'rename crush rule <srcname> to <dstname>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { srcname, dstname } }) => {
    if (srcname === '' || dstname === '')
      return replied(
        request,
        failed(ERRNO.EINVAL, 'must specify both source rule name and destination rule name'),
      )
    if (srcname === dstname)
      return replied(request, done('destination rule name is equal to source rule name'))
    const draft = crushDraft(context, pendings)
    const source = ruleIdOfName(draft, srcname)
    const isTaken = ruleIdOfName(draft, dstname) !== undefined
    if (source === undefined)
      return replied(
        request,
        isTaken
          ? done(`already renamed to '${dstname}'`)
          : failed(ERRNO.ENOENT, `source rule name '${srcname}' does not exist`),
      )
    if (isTaken)
      return replied(request, failed(ERRNO.EEXIST, `destination rule name '${dstname}' already exists`))
    draft.ruleNames.set(source, dstname)
    return proposeCrush(request, pendings, draft)
  },
})
