/** The osdmap of a local cluster, and requests to its OSDs. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { join } from 'node:path'
import { decodeJson } from '#base/decode-json.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import type { ClusterFiles } from '../local-cluster.ts'

/** A paused OSD accepts the connection, and never replies. */
const SOCKET_TIMEOUT_MS = 3000

export const RATIOS = ['nearfull', 'backfillfull', 'full'] as const

const FlagsByName = t.record(t.string, t.array(t.string))

export const OsdDump = t.type({
  epoch: t.number,
  flags: t.string,
  nearfull_ratio: t.number,
  backfillfull_ratio: t.number,
  full_ratio: t.number,
  pools: t.array(
    t.type({
      pool: t.number,
      pool_name: t.string,
      pg_num: t.number,
      size: t.number,
      flags_names: t.string,
      tier_of: t.number,
      quota_max_bytes: t.number,
      quota_max_objects: t.number,
      erasure_code_profile: t.string,
      application_metadata: t.UnknownRecord,
    }),
  ),
  osds: t.array(
    t.type({
      osd: t.number,
      up: t.number,
      in: t.number,
      weight: t.number,
      state: t.array(t.string),
      public_addr: t.string,
    }),
  ),
  pg_temp: t.UnknownArray,
  /** By address, when the entry expires. */
  blocklist: t.record(t.string, t.string),
  range_blocklist: t.union([t.record(t.string, t.string), t.undefined]),
  crush_node_flags: FlagsByName,
  device_class_flags: FlagsByName,
})
export type OsdDump = t.TypeOf<typeof OsdDump>

export const readOsdmap = async ({ directory }: ClusterFiles): Promise<E.Either<string, OsdDump>> =>
  E.flatMap(await runQuorumCommand(directory, ['osd', 'dump'], { format: 'json' }), (text) =>
    E.fromNullable('the reply to osd dump cannot be decoded')(decodeJson(OsdDump, text)),
  )

export const upOsdsOf = ({ osds }: OsdDump): readonly string[] =>
  osds.flatMap(({ osd, up }) => (up === 1 ? `osd.${osd}` : []))

/** The reply at the admin socket of a daemon such as `osd.0` or `mon.a`; empty if there is none. */
export const askDaemon = async (
  { directory }: ClusterFiles,
  name: string,
  request: Readonly<Record<string, unknown>>,
): Promise<string> => {
  const socket = join(directory, `ceph-${name}.asok`)
  const reply = await queryAdminSocket(socket, { format: 'json', ...request }, SOCKET_TIMEOUT_MS)()
  return E.isRight(reply) ? reply.right.toString() : ''
}

/** The value with which a daemon runs; undefined if it does not reply. */
export const daemonOption = async (
  cluster: ClusterFiles,
  name: string,
  option: string,
): Promise<string | undefined> =>
  decodeJson(
    t.record(t.string, t.string),
    await askDaemon(cluster, name, { prefix: 'config get', var: option }),
  )?.[option]
