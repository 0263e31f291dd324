/** Reads the daemons' host names from `ceph osd metadata`, `mon metadata` and `mds metadata`, and the MDSs from `ceph fs dump`. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { jsonFile } from './config.ts'
import { parseCephJson } from './json-text.ts'
import { I32, list, OsdId, record, shaped } from './shape.ts'

export const Metadata = list(
  t.partial({
    id: OsdId,
    name: t.string,
    hostname: t.string,
    bluestore_bdev_size: t.string,
    addr: t.string,
    addrs: t.string,
    ceph_version: t.string,
  }),
)
export type Metadata = t.TypeOf<typeof Metadata>

/** Daemon, such as `osd.3` → the name of its machine. */
export const Hostnames = t.record(t.string, t.string)

/** The output does not name the type of its daemons. A monitor has `addrs`, an MDS `addr`, a manager both; before release 14, all `addr`. */
const daemonNamesOf = ({ id, name = '', addr, addrs, ceph_version: version = '' }: Metadata[number]) => {
  if (id !== undefined) return [`osd.${id}`]
  if (addr === undefined) return [`mon.${name}`]
  if (/version 1[23]\./.test(version)) return [`mon.${name}`, `mds.${name}`]
  return addrs === undefined ? [`mds.${name}`] : []
}

export const hostnamesOf = (metadata: Metadata): ReadonlyMap<string, string> =>
  new Map(
    metadata.flatMap(({ hostname, ...daemon }) =>
      hostname === undefined ? [] : daemonNamesOf(daemon).map((name) => [name, hostname] as const),
    ),
  )

// `t.exact` drops all other fields, so that the decoded value can be saved.
const Mds = t.exact(
  record(
    { name: t.string, rank: I32, state: t.string },
    { addr: t.string, join_fscid: I32, laggy_since: t.string },
  ),
)
export type Mds = t.TypeOf<typeof Mds>

const MdsMap = t.exact(
  record(
    { metadata_pool: I32, data_pools: list(I32) },
    { fs_name: t.string, flags: t.number, info: t.record(t.string, Mds) },
  ),
)
export const FsDump = t.exact(
  record(
    { filesystems: list(t.exact(record({ mdsmap: MdsMap }, { id: I32 }))) },
    { epoch: t.number, standbys: list(Mds) },
  ),
)
export type FsDump = t.TypeOf<typeof FsDump>

const decoded = <A>(type: t.Decoder<unknown, A>, bytes: Buffer | undefined): A | undefined =>
  bytes && E.getOrElseW(() => undefined)(E.flatMap(parseCephJson(bytes), (json) => shaped(type, json)))

/** `hostnames.json`, from the JSON of the metadata commands. */
export const hostnamesFile = (outputs: readonly (Buffer | undefined)[]): Buffer =>
  jsonFile(Object.fromEntries(hostnamesOf(outputs.flatMap((bytes) => decoded(Metadata, bytes) ?? []))))

/** `fs-dump.json`, from the JSON of `fs dump`. */
export const fsDumpFile = (output: Buffer | undefined): Buffer | undefined => {
  const dump = decoded(FsDump, output)
  return dump && jsonFile(dump)
}
