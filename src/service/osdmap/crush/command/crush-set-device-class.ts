/**
 * `osd crush set-device-class <class> <id>…`: only for OSDs that have no class or already have this class.
 *
 * Every OSD sends this command for itself when it starts, and treats EBUSY as success.
 *
 * Differs (safe): `osd crush set-device-class` from a starting OSD that already has its class creates no osdmap epoch; Ceph distributes the
 * unchanged CRUSH map again.
 * Source: ceph src/osd/OSD.cc OSD::update_crush_device_class.
 */
import { ERRNO } from '#ceph/errno.ts'
import { setDeviceClass } from '#ceph/map/crush/class-edit.ts'
import type { CrushDraft } from '#ceph/map/crush/draft.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'
import { parseOsdList, printOsds } from '../listed-osds.ts'

export const crushSetDeviceClass = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush set-device-class name=class,type=CephString,until=16 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=17,until=17 name=class,type=CephString,since=18,until=19 name=class,type=CephString,goodchars=[A-Za-z0-9-_.],since=20 name=ids,type=CephString,n=N',
  help: 'set the <class> of the osd(s) <id> [<id>...],or use <all|any> to set all.',
  module: 'osd',
  perms: 'rw',
  absent: '(22) Invalid argument',
  query: (context, { session }, { args: { class: name, ids } }) => {
    if (session.sender.kind !== 'osd' || ids.length !== 1) return undefined
    const { crush } = context.services.osdmap.map
    const { osds, isAll } = parseOsdList(context, ids)
    const [osd] = osds
    if (osd === undefined || isAll || !crush.itemNames.has(osd) || osd >= crush.maxDevices) return undefined
    const currentClass = crush.classNames.get(crush.deviceClasses.get(osd) ?? -1)
    if (currentClass === undefined) return undefined
    if (currentClass !== name) return failed(ERRNO.EBUSY, alreadyBoundText(osd, currentClass, name))
    return done(`${alreadySetText(osd, name)}${noChangeText(osd, name)}${classSetText([], name)}`)
  },
  update: (context, pendings, request, { args: { class: name, ids } }) => {
    const draft = crushDraft(context, pendings)
    const { osds, isAll, errors } = parseOsdList(context, ids)
    const texts = [...errors]
    const updatedOsds = new Set<number>()
    const osdsToBind = new Set<number>()
    for (const osd of osds) {
      const outcome = bindClass(draft, osdsToBind, osd, name)
      if ('refusal' in outcome) return replied(request, failed(ERRNO.EBUSY, texts.join('') + outcome.refusal))
      if (outcome.changed) updatedOsds.add(osd)
      else {
        texts.push(alreadySetText(osd, name))
        if (!isAll) texts.push(noChangeText(osd, name))
      }
    }
    setDeviceClass(draft, [...osdsToBind], name)
    texts.push(classSetText(updatedOsds, name))
    // As in Ceph, crush_version is incremented even if the CRUSH map is unchanged.
    return proposeCrush(request, pendings, draft, texts.join(''))
  },
})

const alreadySetText = (osd: number, name: string): string => `osd.${osd} already set to class ${name}. `

const noChangeText = (osd: number, name: string): string =>
  `set-device-class item id ${osd} name 'osd.${osd}' device_class '${name}': no change. `

const classSetText = (osds: Iterable<number>, name: string): string =>
  `set osd(s) ${printOsds(osds)} to class '${name}'`

const alreadyBoundText = (osd: number, currentClass: string, name: string): string =>
  `osd.${osd} has already bound to class '${currentClass}', can not reset class to '${name}'; ` +
  "use 'ceph osd crush rm-device-class <id>' to remove old class first"

/** Adds the OSD to `osdsToBind` if it has no class yet. Returns a refusal if it has a different class. */
const bindClass = (
  draft: CrushDraft,
  osdsToBind: Set<number>,
  osd: number,
  name: string,
): { readonly changed: boolean } | { readonly refusal: string } => {
  draft.maxDevices = Math.max(draft.maxDevices, osd + 1)
  if (!draft.itemNames.has(osd)) draft.itemNames.set(osd, `osd.${osd}`)
  const currentClass = draft.classNames.get(draft.deviceClasses.get(osd) ?? -1)
  if (currentClass === name || osdsToBind.has(osd)) return { changed: false }
  if (currentClass !== undefined) return { refusal: alreadyBoundText(osd, currentClass, name) }
  osdsToBind.add(osd)
  return { changed: true }
}
