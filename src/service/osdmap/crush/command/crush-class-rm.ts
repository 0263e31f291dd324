/** `osd crush class rm <class>`: refused while a rule or an erasure code profile uses the class. */
import { ERRNO } from '#ceph/errno.ts'
import { classIdOfName, removeDeviceClass } from '#ceph/map/crush/class-edit.ts'
import { RULE_OP } from '#ceph/map/crush/crush-map.ts'
import type { CrushDraft } from '#ceph/map/crush/draft.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { UpdateResult } from '#service/contract.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushClassRm = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush class rm name=class,type=CephString,goodchars=[A-Za-z0-9-_],until=16 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=17,until=17 name=class,type=CephString,goodchars=[A-Za-z0-9-_],since=18,until=19 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=20',
  help: 'remove crush device class <class>',
  module: 'osd',
  perms: 'rw',
  absent: '(22) Invalid argument',
  update: (context, pendings, request, { args: { class: name } }) => {
    const { map } = context.services.osdmap
    const draft = crushDraft(context, pendings)
    const id = classIdOfName(draft, name)
    if (id === undefined) return replied(request, done())
    const refuse = (text: string): UpdateResult => replied(request, failed(ERRNO.EBUSY, text))
    const rules = rulesOfClass(draft, id).map((rule) => `'${rule}'`)
    if (rules.length > 0)
      return refuse(`class '${name}' still referenced by crush_rule(s): ${rules.join(',')}`)
    const profiles = [...map.erasureCodeProfiles]
      .filter(([, profile]) => profile.get('crush-device-class') === name)
      .map(([profile]) => profile)
    if (profiles.length > 0)
      return refuse(`class '${name}' is still referenced by erasure-code-profile(s): ${profiles.join(',')}`)
    const osds = [...draft.deviceClasses].filter(([item, c]) => item >= 0 && c === id)
    removeDeviceClass(
      draft,
      osds.map(([osd]) => osd),
    )
    draft.classNames.delete(id)
    return proposeCrush(request, pendings, draft, `removed class ${name} with id ${id} from crush map`)
  },
})

// Returns the names of the rules with a `take` step for one of the class's shadow buckets.
const rulesOfClass = (draft: CrushDraft, deviceClass: number): readonly string[] => {
  const shadows = new Set(
    [...draft.classBuckets.values()].flatMap((classes) => classes.get(deviceClass) ?? []),
  )
  return draft.rules.flatMap((rule, id) =>
    rule?.steps.some(({ op, arg1 }) => op === RULE_OP.take && shadows.has(arg1)) === true
      ? [draft.ruleNames.get(id) ?? '']
      : [],
  )
}
