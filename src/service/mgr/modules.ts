/** Reads and changes the modules that the next active manager loads. Source: ceph src/mon/MgrMap.h always_on_modules. */
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { ServicePendings } from '../contract.ts'

export const alwaysOnModules = ({ alwaysOnModules: byRelease }: MgrMap): ReadonlySet<string> =>
  byRelease.get(RELEASE.pacific) ?? new Set()

export const withModules = (
  pendings: ServicePendings,
  modules: Iterable<string>,
): Partial<ServicePendings> => ({
  mgr: { ...pendings.mgr, map: { ...pendings.mgr.map, modules: new Set(modules) } },
})
