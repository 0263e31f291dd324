/** The dump files that describe a cluster, and their decoding into a `Snapshot`. docs/whatif.md has the format. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as t from 'io-ts'
import { type DecodeError, describeDecodeError } from '../codec/error.ts'
import { decodeFrom } from '../codec/reader.ts'
import { OPTIONS } from '../config/option.ts'
import { decodeMonMap, type MonMap } from '../map/mon-map/mon-map.ts'
import { packedOsdMapOf } from '../map/osd-map/codec.ts'
import type { OsdMap } from '../map/osd-map/osd-map.ts'
import { decodeStatistics, type Statistics } from './statistics.ts'

export const DUMP_NAMES = ['dumps.json', 'osdmap', 'monmap', 'pgmap', 'config.json', 'fs.json'] as const
type DumpName = (typeof DUMP_NAMES)[number]

/** The content of each file. Only `osdmap` is required. */
export type Dumps = Readonly<Partial<Record<DumpName, Buffer | undefined>>>

/** Incremented when the format of a file changes. All earlier versions must stay readable. */
const DUMPS_VERSION = 1

export type Setting = readonly [name: string, value: string]

/** A cluster at one moment. */
export interface Snapshot {
  readonly map: OsdMap
  readonly monmap: MonMap | undefined
  readonly statistics: Statistics | undefined
  /** The monitors' options that differ from the defaults. */
  readonly settings: readonly Setting[] | undefined
  readonly fileSystems: t.TypeOf<typeof FileSystems> | undefined
}

const Manifest = t.type({ version: t.number })
/** Rows of `config dump` have a section and a mask; rows of `config show` have a source. */
const ConfigRows = t.array(
  t.intersection([
    t.type({ name: t.string, value: t.string }),
    t.partial({ section: t.string, mask: t.string, source: t.string }),
  ]),
)
const FileSystems = t.array(t.type({ metadata_pool_id: t.Int, data_pool_ids: t.array(t.Int) }))

const jsonFile = (value: unknown): Buffer => Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`)

export const manifestFile = (): Buffer => jsonFile({ version: DUMPS_VERSION })

const jsonDecoder =
  <A>(type: t.Decoder<unknown, A>, what: string) =>
  (bytes: Buffer): E.Either<string, A> =>
    pipe(
      E.tryCatch(
        (): unknown => JSON.parse(bytes.toString()),
        () => 'it is not JSON',
      ),
      E.flatMap((json) => E.mapLeft(() => `it is not ${what}`)(type.decode(json))),
    )

const parseConfigRows = jsonDecoder(ConfigRows, 'a list of options with a name and a value')

/** The string options that commands on the osdmap read. Any other string option may be a secret. */
const TEXT_OPTIONS: ReadonlySet<string> = new Set([
  'mon_crush_min_required_version',
  'mon_osd_down_out_subtree_limit',
  'osd_pool_default_erasure_code_profile',
  'osd_pool_default_pg_autoscale_mode',
  'osd_pool_default_type',
  'osd_tier_default_cache_hit_set_type',
  'osd_tier_default_cache_mode',
  'public_network',
])

const isSafeToSave = (name: string): boolean =>
  TEXT_OPTIONS.has(name) ||
  (/^(?:mon|osd|monclave)_/.test(name) && (OPTIONS.get(name)?.type ?? 'str') !== 'str')

/** The settings that apply to monitors and cannot be secrets. A later row replaces an earlier row of the same name. */
const settingsOf = (rows: t.TypeOf<typeof ConfigRows>): readonly Setting[] => [
  ...new Map(
    rows
      .filter(({ section = 'mon', mask = '' }) => ['global', 'mon'].includes(section) && mask === '')
      .flatMap(({ name, value }): readonly Setting[] => (isSafeToSave(name) ? [[name, value]] : [])),
  ),
]

/**
 * `config.json`, from the JSON of `config dump` and of `config show` for a monitor; undefined if neither can be read. `config show`
 * comes from the manager, which gets changes late, so its values from the config database are used only if `config dump` is unavailable.
 */
export const configFile = (
  configDump: Buffer | undefined,
  configShow: Buffer | undefined,
): Buffer | undefined => {
  const [stored, running] = [configDump, configShow].map((bytes) =>
    bytes === undefined ? undefined : E.toUnion(E.mapLeft(() => undefined)(parseConfigRows(bytes))),
  )
  if (stored === undefined && running === undefined) return undefined
  const localRows = (running ?? []).filter(
    ({ source }) => source !== 'default' && (source !== 'mon' || stored === undefined),
  )
  return jsonFile(settingsOf([...(stored ?? []), ...localRows]).map(([name, value]) => ({ name, value })))
}

const binaryDecoder =
  <A>(decode: (bytes: Buffer) => E.Either<DecodeError, A>, command: string) =>
  (bytes: Buffer): E.Either<string, A> =>
    E.mapLeft(
      (error: DecodeError) => `it is not the output of \`ceph ${command}\`: ${describeDecodeError(error)}`,
    )(decode(bytes))

const checkVersion = (bytes: Buffer): E.Either<string, number> =>
  E.flatMap(jsonDecoder(Manifest, 'an object with a version')(bytes), ({ version }) =>
    version === DUMPS_VERSION
      ? E.right(version)
      : E.left(
          `its version is ${version}, and this Monclave reads version ${DUMPS_VERSION}: use a newer one`,
        ),
  )

/** Decodes the dump files. Errors: a message that begins with the name of a file. */
export const decodeSnapshot = (dumps: Dumps): E.Either<string, Snapshot> => {
  const read = <A>(
    name: DumpName,
    decode: (bytes: Buffer) => E.Either<string, A>,
  ): E.Either<string, A | undefined> => {
    const bytes = dumps[name]
    return bytes === undefined
      ? E.right(undefined)
      : E.mapLeft((why: string) => `${name} cannot be read: ${why}`)(decode(bytes))
  }
  const parseMonmap = binaryDecoder((bytes) => decodeFrom(decodeMonMap, bytes), 'mon getmap')
  const parseStatistics = binaryDecoder((bytes) => decodeFrom(decodeStatistics, bytes), 'pg getmap')
  return pipe(
    read('dumps.json', checkVersion),
    E.flatMap(() => read('osdmap', binaryDecoder(packedOsdMapOf, 'osd getmap'))),
    E.flatMap(E.fromNullable('osdmap is missing: `ceph osd getmap -o osdmap` writes it')),
    E.bindTo('map'),
    E.bind('monmap', () => read('monmap', parseMonmap)),
    E.bind('statistics', () => read('pgmap', parseStatistics)),
    E.bind('settings', () => read('config.json', (bytes) => E.map(settingsOf)(parseConfigRows(bytes)))),
    E.bind('fileSystems', () =>
      read('fs.json', jsonDecoder(FileSystems, 'the output of `ceph fs ls -f json`')),
    ),
    E.flatMap((snapshot) =>
      snapshot.monmap === undefined || snapshot.monmap.fsid === snapshot.map.fsid
        ? E.right(snapshot)
        : E.left(`monmap is of cluster ${snapshot.monmap.fsid}, but osdmap is of ${snapshot.map.fsid}`),
    ),
  )
}
