/**
 * Resolves an entity's options: from the global section, then its type's section, then its own section. Within a section, a value for a
 * lower CRUSH type (host) overrides a value for a higher one (rack), and both override a value for a device class.
 *
 * Source: ceph src/mon/ConfigMap.cc ConfigMap::generate_entity_map, MaskedOption::get_precision.
 */
import { byBytes } from '#base/ordered.ts'
import {
  ENTITY_TYPE,
  entityTypeName,
  printEntityName,
  type EntityName,
} from '#ceph/codec/type/entity-name.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { itemIdOfName, locationMap } from '#ceph/map/crush/location.ts'
import type { Context } from '../contract.ts'
import type { ConfigMap, MaskedValue, OptionMask, Section } from './config-map.ts'

/** The location and device class of an entity. */
export interface EntityLocation {
  /** CRUSH type → bucket. */
  readonly location: ReadonlyMap<string, string>
  readonly deviceClass: string
}

export const NO_LOCATION: EntityLocation = { location: new Map(), deviceClass: '' }

/** A value and the section that it comes from. */
export interface EntityValue extends MaskedValue {
  readonly section: string
}

/** Returns the entity's effective values by option name, sorted by name. */
export const entityConfig = (
  map: ConfigMap,
  crush: CrushMap,
  name: EntityName,
  placement: EntityLocation,
): ReadonlyMap<string, EntityValue> => {
  const config = new Map<string, EntityValue>()
  let previous: MaskedValue | undefined
  for (const [section, values] of sectionsOf(map, name))
    for (const value of values) {
      if (!matchesMask(value.mask, placement)) continue
      // The last accepted value overrides less precise values of the same option that directly follow it, even in the next section.
      if (previous?.name !== value.name) previous = undefined
      if (previous !== undefined && precisionOf(previous.mask, crush) < precisionOf(value.mask, crush))
        continue
      config.set(value.name, { ...value, section })
      previous = value
    }
  return new Map([...config].sort(([a], [b]) => byBytes(a, b)))
}

const sectionsOf = (
  { global, byType, byId }: ConfigMap,
  name: EntityName,
): readonly (readonly [name: string, section: Section])[] => {
  const type = entityTypeName(name.type)
  const sections: (readonly [string, Section])[] = [
    ['global', global],
    [type, byType.get(type) ?? []],
  ]
  for (const section of idSectionsOf(byId, printEntityName(name))) {
    const values = byId.get(section)
    if (values !== undefined) sections.push([section, values])
  }
  return sections
}

/**
 * For entity names up to this length, each dotted prefix is looked up as a section, which takes quadratic time. Otherwise the sections
 * are scanned.
 */
const PREFIX_LOOKUP_LENGTH_MAX = 1024

/** The sections that may apply, shortest first: client.a and client.a.b for client.a.b. */
const idSectionsOf = (byId: ConfigMap['byId'], name: string): readonly string[] => {
  const dotted = `${name}.`
  return name.length <= PREFIX_LOOKUP_LENGTH_MAX
    ? [...dotted.matchAll(/\./g)].map(({ index }) => name.slice(0, index))
    : [...byId.keys()]
        .filter((section) => dotted.startsWith(`${section}.`))
        .sort((a, b) => a.length - b.length)
}

const matchesMask = (mask: OptionMask, { location, deviceClass }: EntityLocation): boolean =>
  (mask.deviceClass === '' || mask.deviceClass === deviceClass) &&
  (mask.locationType === '' || location.get(mask.locationType) === mask.locationValue)

// Ranks a mask; a smaller number is more precise: first the CRUSH types by id, then device classes, then no mask.
const precisionOf = (mask: OptionMask, crush: CrushMap): number => {
  if (mask.locationType !== '')
    for (const [id, type] of crush.typeNames) if (type === mask.locationType) return id
  return crush.typeNames.size + (mask.deviceClass === '' ? 1 : 0)
}

/** The location of the CRUSH item called `item`, with `osd`'s device class when one is given. */
export const entityLocationOf = (crush: CrushMap, item: string, osd?: number): EntityLocation => {
  const id = item === '' ? undefined : itemIdOfName(crush, item)
  const classId = osd === undefined ? undefined : crush.deviceClasses.get(osd)
  return {
    location: id === undefined ? NO_LOCATION.location : locationMap(crush, id),
    deviceClass: classId === undefined ? '' : (crush.classNames.get(classId) ?? ''),
  }
}

/** Returns an entity's options in the form of an MConfig message. */
export const configFor = (
  { services }: Pick<Context, 'services'>,
  name: EntityName,
  placement: EntityLocation,
  map = services.config.map,
): ReadonlyMap<string, string> =>
  new Map(
    [...entityConfig(map, services.osdmap.map.crush, name, placement)].map(([option, { value }]) => [
      option,
      value,
    ]),
  )

/** Options for the monitor called `name` on `host`. Source: ConfigMonitor::load_config. */
export const ownConfig = (
  services: Context['services'],
  name: string,
  host: string,
): ReadonlyMap<string, string> =>
  configFor(
    { services },
    { type: ENTITY_TYPE.mon, id: name },
    entityLocationOf(services.osdmap.map.crush, host),
  )
