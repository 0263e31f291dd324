/**
 * Removes a feature from the compat set that new file systems start with.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import { withoutEntry } from '#base/ordered.ts'
import { printCompat } from './compat-text.ts'
import type { DaemonChange } from './daemon-command.ts'
import { withFsMap } from './fs-command.ts'
import { propose, type Outcome, noChange } from './outcome.ts'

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
    return noChange(`${kind} feature ${feature} not present in ${printCompat(defaultCompat)}`)
  const next = { ...defaultCompat, [kind]: withoutEntry(features, id) }
  return propose(withFsMap(pendings, { ...map, defaultCompat: next }), `removing ${kind} feature ${feature}`)
}
