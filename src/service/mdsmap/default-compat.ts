/**
 * Removes a feature from the compat set that new file systems start with.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import { withoutEntry } from '../../base/ordered.ts'
import type { DaemonChange } from './daemon-command.ts'
import { printCompat } from './compat-text.ts'
import { withFsMap } from './fs-command.ts'
import { changed, type Outcome, unchanged } from './outcome.ts'

export const withoutDefaultFeature = (
  { pendings }: DaemonChange,
  kind: 'compat' | 'incompat',
  feature: number,
): Outcome => {
  const { map } = pendings.mdsmap
  const { defaultCompat } = map
  const features = defaultCompat[kind]
  const id = BigInt(feature)
  if (!features.has(id))
    return unchanged(`${kind} feature ${feature} not present in ${printCompat(defaultCompat)}`)
  const next = { ...defaultCompat, [kind]: withoutEntry(features, id) }
  return changed(withFsMap(pendings, { ...map, defaultCompat: next }), `removing ${kind} feature ${feature}`)
}
