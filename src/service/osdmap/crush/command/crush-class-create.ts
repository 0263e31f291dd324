/** `osd crush class create <class>`. */
import { classIdOfName, createClass } from '#ceph/map/crush/class-edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done } from '#service/command/reply.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushClassCreate = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush class create name=class,type=CephString,goodchars=[A-Za-z0-9-_],until=16 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=17,until=17 name=class,type=CephString,goodchars=[A-Za-z0-9-_],since=18,until=19 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=20',
  help: 'create crush device class <class>',
  module: 'osd',
  perms: 'rw',
  absent: '(22) Invalid argument',
  update: (context, pendings, request, { args: { class: name } }) => {
    const draft = crushDraft(context, pendings)
    if (classIdOfName(draft, name) !== undefined)
      return replied(request, done(`class '${name}' already exists`))
    const id = createClass(draft, name)
    return proposeCrush(request, pendings, draft, `created class ${name} with id ${id} to crush map`)
  },
})
