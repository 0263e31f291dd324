/**
 * The dump files that describe a cluster, and their decoding into a `Snapshot`. Only `osdmap` is required.
 *
 *   dumps.json                          `{"version": 1}`; a later version is refused
 *   osdmap, monmap, pgmap               the output of `osd getmap`, `mon getmap` and `pg getmap`
 *   quorum.json, fs.json, fs-dump.json  the JSON of `quorum_status`, of `fs ls`, and a part of that of `fs dump`
 *   config.json, osd-config.json        options of the monitors and of the OSDs, as rows of `config dump`
 *   hostnames.json                      the host name of each daemon
 */
import type * as E from 'fp-ts/lib/Either.js'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { jsonFile } from './input/config.ts'
import type { FsDump } from './input/daemons-json.ts'
import { DUMPS_VERSION } from './input/parts.ts'
import { decodeInputs } from './input/snapshot.ts'
import type { Statistics } from './statistics.ts'

export { configFile, osdConfigFile } from './input/config.ts'
export { fsDumpFile, hostnamesFile } from './input/daemons-json.ts'

export const DUMP_NAMES = ['dumps.json', 'osdmap', 'monmap', 'pgmap', 'config.json', 'fs.json'] as const
/** With the files that the dumps of older versions of Monclave lack. */
export const ALL_DUMP_NAMES = [
  ...DUMP_NAMES,
  'quorum.json',
  'osd-config.json',
  'hostnames.json',
  'fs-dump.json',
] as const
type DumpName = (typeof ALL_DUMP_NAMES)[number]

/** The content of each file. Only `osdmap` is required. */
export type Dumps = Readonly<Partial<Record<DumpName, Buffer | undefined>>>

export type Setting = readonly [name: string, value: string]

/** A cluster at one moment. */
export interface Snapshot {
  readonly map: OsdMap
  readonly monmap: MonMap | undefined
  readonly statistics: Statistics | undefined
  /** The monitors' options that differ from the defaults. */
  readonly settings: readonly Setting[] | undefined
  readonly fileSystems:
    readonly { readonly metadata_pool_id: number; readonly data_pool_ids: readonly number[] }[] | undefined
  /** The MDSs, and the file systems that they serve. */
  readonly fsDump?: FsDump | undefined
  /** The number of PGs that a report calls inactive, without naming them. */
  readonly inactivePgs?: number
  /** The options for the limits of all OSDs, and those of only some. */
  readonly osdSettings?: Readonly<Record<'common' | 'specific', readonly Setting[]>> | undefined
  /** The names of the monitors in the quorum. */
  readonly quorum?: readonly string[] | undefined
  /** Daemon, such as `osd.3` → the name of its machine. */
  readonly hostnames?: ReadonlyMap<string, string> | undefined
  /** Sentences about what is missing, outdated or estimated in the input. */
  readonly estimates?: readonly string[]
}

/** For a user who vouches that all options which the input lacks have their defaults. */
export const withDefaultOptions = (snapshot: Snapshot): Snapshot => {
  const { settings = [], osdSettings = { common: settings, specific: [] } } = snapshot
  return { ...snapshot, settings, osdSettings }
}

export const manifestFile = (): Buffer => jsonFile({ version: DUMPS_VERSION })

/** Decodes the dump files; see `decodeInputs`. */
export const decodeSnapshot = (dumps: Dumps, isLive = false): E.Either<string, Snapshot> =>
  decodeInputs(
    Object.entries(dumps).flatMap(([name, bytes]) => (bytes === undefined ? [] : [{ name, bytes }])),
    isLive,
  )
