/** The place in the CRUSH map that each real OSD has had after its first start, and the way back to it. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { existingDaemons } from '../daemon/local-daemons.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { addToList, readList } from '../remembered-list.ts'
import type { MapFault } from './map-faults.ts'

const WEIGHT_ONE = 0x1_00_00

const Named = t.type({ id: t.number, name: t.string, type_name: t.string })
const Bucket = t.intersection([Named, t.type({ items: t.array(t.type({ id: t.number, weight: t.number })) })])
type Bucket = t.TypeOf<typeof Bucket>

const Class = t.union([t.string, t.undefined])
const Dump = t.type({ devices: t.array(t.type({ id: t.number, class: Class })), buckets: t.array(Bucket) })
type Dump = t.TypeOf<typeof Dump>

/** `buckets` lead from the OSD to the root. */
const Place = t.type({ osd: t.number, weight: t.number, class: Class, buckets: t.readonlyArray(Named) })
type Place = t.TypeOf<typeof Place>

const readPlaces = (cluster: ClusterFiles): E.Either<string, readonly Place[]> =>
  E.flatMap(
    readList(cluster, 'places'),
    E.traverseArray((line) => E.fromNullable(`${line} is not the place of an OSD`)(decodeJson(Place, line))),
  )

/** Without the shadow buckets of device classes. */
const readCrush = async ({ directory }: ClusterFiles): Promise<E.Either<string, Dump>> =>
  E.flatMap(await runQuorumCommand(directory, ['osd', 'crush', 'dump'], { format: 'json' }), (text) => {
    const dump = decodeJson(Dump, text)
    return dump === undefined
      ? E.left('the reply to osd crush dump cannot be decoded')
      : E.right({ ...dump, buckets: dump.buckets.filter(({ name }) => !name.includes('~')) })
  })

const classOf = ({ devices }: Dump, osd: number) => devices.find(({ id }) => id === osd)?.class

const itemOf = (bucket: Bucket | undefined, item: number | undefined) =>
  bucket?.items.find(({ id }) => id === item)

const ancestorsOf = (all: readonly Bucket[], item: number): readonly Bucket[] => {
  const parent = all.find((bucket) => itemOf(bucket, item) !== undefined)
  return parent === undefined ? [] : [parent, ...ancestorsOf(all, parent.id)]
}

/** Remembers the places of new OSDs. Errors: a message for the user. */
export const rememberPlaces = async (cluster: ClusterFiles): Promise<E.Either<string, unknown>> => {
  const known = readPlaces(cluster)
  if (E.isLeft(known)) return known
  const osds = existingDaemons(cluster)
    .flatMap(({ kind, id }) => (kind === 'osd' ? Number(id) : []))
    .filter((id) => !known.right.some(({ osd }) => osd === id))
  if (osds.length === 0) return known
  return E.flatMap(await readCrush(cluster), (crush) => {
    const places = osds.flatMap((osd): readonly Place[] => {
      const buckets = ancestorsOf(crush.buckets, osd)
      const weight = itemOf(buckets[0], osd)?.weight ?? 0
      return weight === 0 ? [] : [{ osd, weight, class: classOf(crush, osd), buckets }]
    })
    const fields = ['osd', 'weight', 'class', 'buckets', ...Object.keys(Named.props)]
    return addToList(
      cluster,
      'places',
      places.map((place) => JSON.stringify(place, fields)),
    )
  })
}

const faultOf = (crush: Dump, { osd, weight, class: first, buckets }: Place): readonly MapFault[] => {
  const all = crush.buckets
  const found = buckets.map(({ name }) => all.find((bucket) => bucket.name === name))
  const isLinked = found.slice(1).every((parent, i) => itemOf(parent, found[i]?.id) !== undefined)
  const own = itemOf(found[0], osd)
  const others = all.filter((bucket) => bucket !== found[0] && itemOf(bucket, osd) !== undefined)
  if (isLinked && own?.weight === weight && others.length === 0) return []
  const locationFrom = (level: number) =>
    buckets.slice(level).map(({ type_name: type, name }) => `${type}=${name}`)
  // Rules know the root by its id, so a new bucket with its name would not do.
  const root = buckets.at(-1)
  const renamed = found.at(-1) === undefined ? all.find(({ id }) => id === root?.id) : undefined
  const commands = [
    ...others.map(({ name }) => ['unlink', `osd.${osd}`, name]),
    ...all.flatMap(({ id, name }) =>
      name === `osd.${osd}` ? [['rename-bucket', name, `${name}${id}`]] : [],
    ),
    ...(renamed && root ? [['rename-bucket', renamed.name, root.name]] : []),
    [own === undefined ? 'add' : 'set', `osd.${osd}`, String(weight / WEIGHT_ONE), ...locationFrom(0)],
    ...buckets.slice(0, -1).map(({ name }, i) => ['move', name, ...locationFrom(i + 1)]),
    // An OSD that is removed from the map loses its class.
    ...(first === undefined || classOf(crush, osd) !== undefined
      ? []
      : [['set-device-class', first, `osd.${osd}`]]),
  ]
  const undo = commands.map((words) => ['osd', 'crush', ...words])
  return [{ text: `osd.${osd} has another place or weight in the CRUSH map`, undo }]
}

/** Errors: a message for the user. */
export const placeFaults = async (cluster: ClusterFiles): Promise<E.Either<string, readonly MapFault[]>> => {
  const places = readPlaces(cluster)
  if (E.isLeft(places)) return places
  if (places.right.length === 0) return E.right([])
  return E.map((crush: Dump) => places.right.flatMap((place) => faultOf(crush, place)))(
    await readCrush(cluster),
  )
}
