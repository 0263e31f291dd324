/** `osd crush rule rm <name>`: refused while a pool uses the rule. */
import { ERRNO } from '#ceph/errno.ts'
import { rebuildShadows } from '#ceph/map/crush/shadow.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { poolsWithRule, trashNote } from '#service/osdmap/pool/trash.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'
import { ruleIdOfName } from '../crush-rule-start.ts'

export const crushRuleRm = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush rule rm name=name,type=CephString,goodchars=[A-Za-z0-9-_.] ',
  help: 'remove crush rule <name>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { name } }) => {
    const { map } = context.services.osdmap
    const missingReply = done(`rule ${name} does not exist`)
    if (ruleIdOfName(map.crush, name) === undefined) return replied(request, missingReply)
    const draft = crushDraft(context, pendings)
    const id = ruleIdOfName(draft, name)
    if (id === undefined) return prepared(request, { osdmap: pendings.osdmap }, missingReply)
    const ruleset = draft.rules[id]?.ruleset ?? id
    const users = poolsWithRule(map, ruleset)
    if (users.length > 0)
      return replied(
        request,
        failed(
          ERRNO.EBUSY,
          context.release < SINCE.ruleInUseText
            ? `crush ruleset ${name} ${ruleset} is in use${trashNote(map, users)}`
            : `crush rule ${name} (${ruleset}) is in use${trashNote(map, users)}`,
        ),
      )
    draft.removeRule(id)
    rebuildShadows(draft)
    return proposeCrush(request, pendings, draft)
  },
})
