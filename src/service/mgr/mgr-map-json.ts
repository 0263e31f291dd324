/** The mgrmap as `mgr dump` shows it. Source: ceph src/mon/MgrMap.h MgrMap::dump. */
import { type JsonRecord, JsonSections } from '#base/json.ts'
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { addrvecJson, legacyAddrText } from '#ceph/codec/type/entity-addr-json.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import {
  MODULE_OPTION_LEVELS,
  MODULE_OPTION_TYPES,
  type ModuleInfo,
  type ModuleOption,
} from '#ceph/map/mgr-map/module-info.ts'
import { SINCE } from '#ceph/map/release-rule.ts'

const optionJson = (option: ModuleOption): JsonRecord => ({
  name: option.name,
  type: MODULE_OPTION_TYPES[option.type] ?? 'unknown',
  level: MODULE_OPTION_LEVELS[option.level] ?? 'unknown',
  flags: option.flags,
  default_value: option.defaultValue,
  min: option.min,
  max: option.max,
  enum_allowed: [...option.enumAllowed].sort(byBytes),
  desc: option.desc,
  long_desc: option.longDesc,
  tags: [...option.tags].sort(byBytes),
  see_also: [...option.seeAlso].sort(byBytes),
})

export const moduleJson = (module: ModuleInfo): JsonRecord => ({
  name: module.name,
  can_run: module.canRun,
  error_string: module.errorString,
  module_options: new Map(
    sortedEntries(module.options, byBytes).map(([name, option]) => [name, optionJson(option)]),
  ),
})

export const mgrMapJson = (map: MgrMap, release: number): JsonRecord => ({
  epoch: map.epoch,
  ...(release < SINCE.mgrFlags ? {} : { flags: map.control?.flags ?? 0 }),
  active_gid: map.activeGid,
  active_name: map.activeName,
  active_addrs: addrvecJson(map.activeAddrs),
  active_addr: legacyAddrText(map.activeAddrs),
  active_change: printUtime(map.activeChange),
  active_mgr_features: map.activeMgrFeatures,
  available: map.available,
  standbys: [...map.standbys.values()].map((standby) => ({
    gid: standby.gid,
    name: standby.name,
    mgr_features: standby.mgrFeatures,
    available_modules: standby.availableModules.map(moduleJson),
  })),
  modules: [...map.modules].sort(byBytes),
  available_modules: map.availableModules.map(moduleJson),
  services: new Map(sortedEntries(map.services, byBytes)),
  always_on_modules: new Map(
    sortedEntries(map.alwaysOnModules, byNumber).map(([release, modules]) => [
      releaseName(release),
      [...modules].sort(byBytes),
    ]),
  ),
  ...(release < SINCE.forceDisabledModules || map.control === undefined
    ? {}
    : {
        force_disabled_modules: new JsonSections(
          'module',
          [...(map.control.forceDisabledModules ?? [])].sort(byBytes),
        ),
      }),
  last_failure_osd_epoch: map.lastFailureOsdEpoch,
  active_clients: map.clients.map(({ name, addrs }) => ({ name, ...addrvecJson(addrs) })),
})
