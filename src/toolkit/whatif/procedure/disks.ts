/** Creating OSDs on disks, and erasing disks. The maps know neither the size of a new disk, nor which OSD uses a device. */
import { WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { devicesUnder, itemIdOfName, parentOf } from '#ceph/map/crush/location.ts'
import { classOfItem } from '#ceph/map/crush/tree.ts'
import { osdExists, osdIds, osdIsDestroyed, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { mapOf } from '../copy.ts'
import { crushWeightOf } from '../fullness.ts'
import { truncatedList } from '../name-list.ts'
import { isNew } from '../power.ts'
import { type Action, cannotTell, caveat, commands, disable, sequence, switchOsds } from './action.ts'

export const DESCRIBE_OSDS =
  'write `add NEW_HOST like HOST`, or `osd create`, `osd crush add` and `up` for each OSD'

/** An OSD puts itself under its short host name. Source: ceph src/crush/CrushLocation.cc CrushLocation::init_on_startup. */
export const bucketOfHost = ({ crush }: OsdMap, host: string): string =>
  itemIdOfName(crush, host) === undefined ? host.replace(/\..*/, '') : host

/** The different pairs of weight and class in the host's bucket, or without `host` in the cluster. */
const kindsOfOsds = (map: OsdMap, host?: string) => {
  const bucket = itemIdOfName(map.crush, host ?? '')
  const osds = host === undefined ? osdIds(map) : bucket === undefined ? [] : devicesUnder(map.crush, bucket)
  const kinds = osds.map((osd) => ({
    weight: crushWeightOf(map, osd),
    deviceClass: classOfItem(map.crush, osd),
  }))
  return [
    ...new Map(
      kinds.filter(({ weight }) => weight > 0).map((one) => [`${one.weight} ${one.deviceClass ?? ''}`, one]),
    ).values(),
  ]
}

interface NewOsd {
  readonly host: string | undefined
  /** By default, the lowest free id. */
  readonly id: number | undefined
  readonly deviceClass?: string | undefined
  readonly starts: boolean
}

/** Creates an OSD like the destroyed one that it replaces, or like all others of its host, or like all others of the cluster. */
export const createOsd = ({ host, id: wanted, deviceClass: wantedClass, starts }: NewOsd): Action =>
  sequence(({ copy, power: { first } }) => {
    const map = mapOf(copy)
    let id = wanted ?? 0
    if (wanted === undefined) while (osdExists(map, id)) id++
    const uuid = `00000000-0000-4000-8000-${String(map.epoch).padStart(12, '0')}`
    const [create, start] = [
      commands([{ prefix: 'osd new', uuid, id }]),
      switchOsds('up', starts ? [id] : []),
    ]
    if (osdExists(map, id) && parentOf(map.crush, id) !== undefined)
      return [
        create,
        start,
        caveat(`Assumed: the new osd.${id} has the host, size and class of the old one.`),
      ]
    if (host === undefined)
      return [cannotTell('the host of a new OSD is unknown', 'write `ssh HOST` before the command')]
    const bucket = bucketOfHost(map, host)
    const [model, ...others] =
      [kindsOfOsds(first, bucket), kindsOfOsds(map, bucket), kindsOfOsds(first)]
        .map((kinds) =>
          kinds.filter(({ deviceClass }) => wantedClass === undefined || deviceClass === wantedClass),
        )
        .find(({ length }) => length > 0) ?? []
    if (model === undefined || others.length > 0)
      return [cannotTell(`the size and class of a new OSD on ${host} are unknown`, DESCRIBE_OSDS)]
    const { weight, deviceClass } = model
    return [
      create,
      commands(
        deviceClass === undefined
          ? []
          : [{ prefix: 'osd crush set-device-class', class: deviceClass, ids: [String(id)] }],
      ),
      commands([
        {
          prefix: 'osd crush create-or-move',
          id,
          weight: weight / WEIGHT_ONE,
          args: [`host=${bucket}`, 'root=default'],
        },
      ]),
      start,
      caveat(
        `Assumed: new OSDs on ${host} have the CRUSH weight ${(weight / WEIGHT_ONE).toFixed(2)} and the class ${deviceClass ?? 'none'}.`,
      ),
    ]
  })

/** Erases the disks of OSDs, or what may be their disks. */
export const eraseOsds = (osds: readonly number[]): Action =>
  sequence(({ copy, isEmpty }) => {
    const map = mapOf(copy)
    const names = osds
      .filter(
        (osd) => osdExists(map, osd) && !osdIsDestroyed(map, osd) && (osdIsUp(map, osd) || !isEmpty(osd)),
      )
      .map((osd) => `osd.${osd}`)
    return names.length === 0
      ? [disable(osds)]
      : [
          cannotTell(
            `a disk is erased that may have the data of ${truncatedList(names)}`,
            'write `out`, `wait` and `down` for the OSD before it',
          ),
        ]
  })

/** Erases a device that may belong to any stopped OSD of `candidates`; by default, of the cluster. */
export const eraseDevice = (candidates?: readonly number[]): Action =>
  sequence(({ copy, power: { first }, isEmpty }) => {
    const map = mapOf(copy)
    const mayOwnIt = (osd: number): boolean =>
      !osdIsUp(map, osd) && !osdIsDestroyed(map, osd) && !(isNew(first, map, osd) && isEmpty(osd))
    return [
      eraseOsds((candidates ?? osdIds(map)).filter(mayOwnIt)),
      caveat('Assumed: no running daemon uses a device that is erased.'),
    ]
  })
