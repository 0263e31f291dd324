/** Edits device classes. Source: ceph src/crush/CrushWrapper.cc update_device_class, remove_device_class, rename_class. */
import type { CrushDraft } from './draft.ts'
import { rebuildShadows } from './shadow.ts'

export const classIdOfName = (draft: CrushDraft, name: string): number | undefined =>
  [...draft.classNames].find(([, className]) => className === name)?.[0]

/** Creates the class `name` unless it exists, and returns its id. */
export const createClass = (draft: CrushDraft, name: string): number => {
  const existingId = classIdOfName(draft, name)
  if (existingId !== undefined) return existingId
  const id = Math.max(-1, ...draft.classNames.keys()) + 1
  draft.classNames.set(id, name)
  return id
}

/** Sets the class of devices, and creates the class if it does not exist. */
export const setDeviceClass = (draft: CrushDraft, osds: readonly number[], name: string): void => {
  if (osds.length === 0) return
  const id = createClass(draft, name)
  for (const osd of osds) draft.deviceClasses.set(osd, id)
  rebuildShadows(draft)
}

export const removeDeviceClass = (draft: CrushDraft, osds: readonly number[]): void => {
  if (osds.length === 0) return
  for (const osd of osds) draft.deviceClasses.delete(osd)
  rebuildShadows(draft)
}

/** Renames a class and the shadow buckets named after it. The caller must ensure that `from` exists and `to` does not. */
export const renameClass = (draft: CrushDraft, from: string, to: string): void => {
  const id = classIdOfName(draft, from)
  if (id === undefined) return
  for (const [item, deviceClass] of draft.deviceClasses) {
    const name = draft.itemNames.get(item)
    if (item < 0 && deviceClass === id && name !== undefined)
      draft.itemNames.set(item, `${name.split('~')[0] ?? ''}~${to}`)
  }
  draft.classNames.set(id, to)
}
