/** `osd crush rm-device-class <id>…`. */
import { ERRNO } from '#ceph/errno.ts'
import { removeDeviceClass } from '#ceph/map/crush/class-edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'
import { parseOsdList, printOsds } from '../listed-osds.ts'

// Differs (accepts): `osd crush rm-device-class` also works for an OSD that is in no CRUSH bucket; Ceph replies with ENOENT.
export const crushRmDeviceClass = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush rm-device-class name=ids,type=CephString,n=N',
  help: 'remove class of the osd(s) <id> [<id>...],or use <all|any> to remove all.',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { ids } }) => {
    const draft = crushDraft(context, pendings)
    const { osds, errors } = parseOsdList(context, ids)
    const parseError = errors.find((text) => text.includes('unable to parse'))
    if (parseError !== undefined) return replied(request, failed(ERRNO.EINVAL, parseError))
    const texts = [...errors]
    const updatedOsds = new Set<number>()
    for (const osd of osds)
      if (draft.deviceClasses.has(osd) && !updatedOsds.has(osd)) updatedOsds.add(osd)
      else texts.push(`osd.${osd} belongs to no class, `)
    removeDeviceClass(draft, [...updatedOsds])
    texts.push(`done removing class of osd(s): ${printOsds(updatedOsds)}`)
    return proposeCrush(request, pendings, draft, texts.join(''))
  },
})
