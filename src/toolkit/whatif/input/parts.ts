/** Recognizes an input file by its content, and decodes the parts of a cluster that it describes. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { type DecodeError, describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeCrushMap } from '#ceph/map/crush/codec.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { decodeMonMap, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '../dumps.ts'
import { decodeStatistics, type Statistics } from '../statistics.ts'
import { ConfigRows, osdSettingsOf, settingsOf } from './config.ts'
import { crushOfJson } from './crush-json.ts'
import { FsDump, Hostnames, hostnamesOf, Metadata } from './daemons-json.ts'
import { ReportSums } from './estimate.ts'
import { endsLikeJson, looksLikeJson, parseCephJson } from './json-text.ts'
import { MonDump, monMapOfDump } from './monmap-json.ts'
import { oldOsdMapOf } from './old-osdmap.ts'
import { OsdDump } from './osdmap-json.ts'
import { I32, list, record, shaped } from './shape.ts'
import { OsdDf, PgDump, statisticsOfDump } from './statistics-json.ts'

export interface InputFile {
  /** The path, for messages. */
  readonly name: string
  readonly bytes: Buffer
  /** True for a file that a search of a directory has found: it is skipped if it is of no known kind. */
  readonly isOptional?: boolean
}

export interface Parts extends Partial<
  Pick<Snapshot, 'settings' | 'osdSettings' | 'fileSystems' | 'fsDump' | 'quorum' | 'hostnames'>
> {
  readonly map?: OsdMap
  readonly osdDump?: OsdDump
  readonly crush?: CrushMap
  readonly monmap?: MonMap
  readonly statistics?: Statistics
  readonly df?: OsdDf
  readonly sums?: ReportSums
  readonly metadata?: Metadata
  /** Why a file that a search has found is left out. */
  readonly whySkipped?: string
  /** True for the manifest of `--save`. */
  readonly isSaved?: boolean
}

type Decoded = E.Either<string, Parts>
type JsonDecoder = (json: unknown) => Decoded

/** Incremented when the format of a saved file changes. All earlier versions must stay readable. */
export const DUMPS_VERSION = 1

const decoder =
  <A>(type: t.Decoder<unknown, A>, partsOf: (value: A) => Parts): JsonDecoder =>
  (json) =>
    E.map(partsOf)(shaped(type, json))

const MonStatus = record({ monmap: MonDump }, { quorum: list(I32) })
const monitorParts = ({ monmap, quorum }: t.TypeOf<typeof MonStatus>): Parts => ({
  monmap: monMapOfDump(monmap),
  quorum: quorum?.flatMap((rank) => monmap.mons[rank]?.name ?? []),
})

const fsParts = (fsDump: FsDump | undefined): Parts => ({
  fsDump,
  fileSystems: fsDump?.filesystems.map(({ mdsmap }) => ({
    metadata_pool_id: mdsmap.metadata_pool,
    data_pool_ids: mdsmap.data_pools,
  })),
})
const metadataParts = (metadata: Metadata = []): Parts => ({ metadata, hostnames: hostnamesOf(metadata) })

const Report = t.intersection([
  record({ osdmap: OsdDump, crushmap: t.UnknownRecord }, { osd_metadata: Metadata, fsmap: FsDump }),
  MonStatus,
  ReportSums,
])

const decodeReport: JsonDecoder = (json) =>
  E.flatMap(shaped(Report, json), (report) =>
    E.map((crush: CrushMap): Parts => ({
      ...monitorParts(report),
      osdDump: report.osdmap,
      crush,
      sums: report,
      ...metadataParts(report.osd_metadata),
      ...fsParts(report.fsmap),
    }))(crushOfJson(report.crushmap)),
  )

const decodePgs = decoder(PgDump, (dump) => ({ statistics: statisticsOfDump(dump) }))
// A row without a section is a monitor's, from `config show` or `--save`.
const decodeConfig = decoder(ConfigRows, (rows) => ({
  settings: settingsOf(rows),
  osdSettings: rows.some(({ section }) => section !== undefined) ? osdSettingsOf(rows) : undefined,
}))
const decodeFileSystems = decoder(
  list(t.type({ metadata_pool_id: I32, data_pool_ids: list(I32) })),
  (fileSystems) => ({ fileSystems }),
)
const decodeMonStatus = decoder(MonStatus, monitorParts)

/** The fields that identify the output of a command, and its decoder; for a list, the fields of an item. */
type JsonKind = readonly [fields: readonly string[], decode: JsonDecoder]

const OBJECT_KINDS: readonly JsonKind[] = [
  [['osdmap', 'crushmap'], decodeReport],
  [['max_osd', 'osds'], decoder(OsdDump, (osdDump) => ({ osdDump }))],
  [['buckets', 'devices'], (json) => E.map((crush: CrushMap) => ({ crush }))(crushOfJson(json))],
  [
    ['pg_map'],
    decoder(t.type({ pg_map: PgDump }), (dump) => ({ statistics: statisticsOfDump(dump.pg_map) })),
  ],
  [['pg_stats'], decodePgs],
  [['filesystems', 'standbys'], decoder(FsDump, fsParts)],
  [['nodes', 'summary'], decoder(OsdDf, (df) => ({ df }))],
  [['monmap', 'quorum_leader_name'], decodeMonStatus],
  [
    ['mons', 'fsid'],
    decoder(t.intersection([MonDump, t.partial({ quorum: list(I32) })]), (monmap) =>
      monitorParts({ ...monmap, monmap }),
    ),
  ],
]

const LIST_KINDS: readonly JsonKind[] = [
  [['pgid', 'acting'], (json) => decodePgs({ pg_stats: json })],
  [['name', 'value'], decodeConfig],
  [['metadata_pool_id'], decodeFileSystems],
  [['hostname', 'ceph_version'], decoder(Metadata, metadataParts)],
]

const decodeManifest: JsonDecoder = (json) =>
  E.flatMap(shaped(t.type({ version: t.number }), json), ({ version }) =>
    version === DUMPS_VERSION
      ? E.right({ isSaved: true })
      : E.left(
          `its version is ${version}, and this Monclave reads version ${DUMPS_VERSION}: use a newer one`,
        ),
  )

const SAVED_JSON: ReadonlyMap<string, JsonDecoder> = new Map([
  ['dumps.json', decodeManifest],
  ['config.json', decodeConfig],
  ['osd-config.json', decoder(ConfigRows, (rows) => ({ osdSettings: osdSettingsOf(rows) }))],
  ['fs.json', decodeFileSystems],
  ['quorum.json', decodeMonStatus],
  ['hostnames.json', decoder(Hostnames, (names) => ({ hostnames: new Map(Object.entries(names)) }))],
])

const binary =
  <A>(command: string, decode: (bytes: Buffer) => E.Either<DecodeError, A>, partsOf: (value: A) => Parts) =>
  (bytes: Buffer): Decoded =>
    E.bimap(
      (error: DecodeError) => `it is not the output of \`ceph ${command}\`: ${describeDecodeError(error)}`,
      partsOf,
    )(decode(bytes))

const decodeBinaryMap = binary(
  'osd getmap',
  (bytes) =>
    E.orElse((error: DecodeError) => E.fromNullable(error)(oldOsdMapOf(bytes)))(packedOsdMapOf(bytes)),
  (map) => ({ map }),
)

const BINARY_KINDS: ReadonlyMap<string, (bytes: Buffer) => Decoded> = new Map([
  ['osdmap', decodeBinaryMap],
  [
    'monmap',
    binary(
      'mon getmap',
      (bytes) => decodeFrom(decodeMonMap, bytes),
      (monmap) => ({ monmap }),
    ),
  ],
  [
    'pgmap',
    binary(
      'pg getmap',
      (bytes) => decodeFrom(decodeStatistics, bytes),
      (statistics) => ({ statistics }),
    ),
  ],
  [
    'crushmap',
    binary(
      'osd getcrushmap',
      (bytes) => decodeFrom(decodeCrushMap, bytes),
      (crush) => ({ crush }),
    ),
  ],
])

/** Undefined for JSON of no known kind. */
const decodeJson = (json: unknown, baseName: string): Decoded | undefined => {
  const isList = t.UnknownArray.is(json)
  // Only its name tells what an empty list is.
  if (isList && json.length === 0)
    return E.right(
      baseName.includes('conf')
        ? { settings: [], osdSettings: osdSettingsOf([]) }
        : baseName.includes('fs')
          ? { fileSystems: [] }
          : {},
    )
  const matches = ([fields]: JsonKind): boolean =>
    (isList ? json : [json]).some(
      (item) => t.UnknownRecord.is(item) && fields.every((field) => field in item),
    )
  return (isList ? LIST_KINDS : OBJECT_KINDS).find(matches)?.[1](json)
}

const KNOWN_KINDS =
  'expected `ceph report`, a binary osdmap, or the output of `osd dump`, `osd crush dump`, `pg dump` or `osd df` with `-f json`'

/** Errors: why the file cannot be read, without its name. */
export const decodeParts = ({ name, bytes, isOptional = false }: InputFile): Decoded => {
  const baseName = name.split('/').at(-1) ?? ''
  const [saved, named] = [SAVED_JSON.get(baseName), BINARY_KINDS.get(baseName)]
  const unknown = (): Decoded =>
    isOptional ? E.right({}) : (named?.(bytes) ?? E.left(bytes.length === 0 ? 'it is empty' : KNOWN_KINDS))
  if (saved !== undefined) return E.flatMap(parseCephJson(bytes), saved)
  // sos keeps only the last 25 MiB of an output, by default.
  const truncated = E.right({ whySkipped: 'its JSON is truncated or damaged' })
  if (looksLikeJson(bytes)) {
    const json = parseCephJson(bytes)
    if (E.isLeft(json)) return isOptional ? E.right({ whySkipped: json.left.replace(/;.*/, '') }) : json
    return decodeJson(json.right, baseName) ?? unknown()
  }
  if (endsLikeJson(bytes))
    return isOptional ? truncated : E.left('its JSON lacks its beginning; save it again')
  if (!bytes.includes(0)) return unknown()
  if (named !== undefined) return named(bytes)
  const asMap = decodeBinaryMap(bytes)
  // A damaged osdmap must not pass for a map of another kind. Its encoding begins with the versions 8 and 7.
  return E.isRight(asMap) || (bytes[0] === 8 && bytes[1] === 7)
    ? asMap
    : ([...BINARY_KINDS.values()].map((decode) => decode(bytes)).find(E.isRight) ?? unknown())
}
