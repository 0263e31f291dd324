/**
 * Reads the dumps from a running cluster. These are the only commands that `monclave whatif` sends: the user's steps never reach this
 * module.
 */
import * as E from 'fp-ts/lib/Either.js'
import { errnoName } from '#ceph/errno.ts'
import { packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import { osdIds, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { type MonSession, withSession } from '#toolkit/client/mon-session.ts'
import type { MonTarget } from '#toolkit/client/mon-target.ts'
import {
  configFile,
  type Dumps,
  fsDumpFile,
  hostnamesFile,
  manifestFile,
  osdConfigFile,
} from '#toolkit/whatif/dumps.ts'

/** The commands that are sent. Each needs only the capability `r`. The monitor forwards the last two to the manager. */
type ReadCommand =
  | 'osd getmap'
  | 'mon getmap'
  | 'config dump'
  | 'fs ls'
  | 'fs dump'
  | `${'osd' | 'mon' | 'mds'} metadata`
  | 'quorum_status'
  | 'mgr stat'
  | 'config show'
  | 'pg getmap'

interface ClusterDumps {
  readonly dumps: Dumps
  /** The reasons why optional dumps could not be read. */
  readonly problems: readonly string[]
}

/** The default wait for each reply. A hung manager delays a prediction by this long. */
export const READ_TIMEOUT_S = 30

const JSON_FORMAT = { format: 'json' }

const firstRunningOsd = (osdmap: Buffer): number | undefined => {
  const map = packedOsdMapOf(osdmap)
  return E.isLeft(map) ? undefined : osdIds(map.right).find((osd) => osdIsUp(map.right, osd))
}

const fetchDumps = async (session: MonSession): Promise<E.Either<string, ClusterDumps>> => {
  const { ranks } = session.monmap
  const read = async (prefix: ReadCommand, args = {}): Promise<E.Either<string, Buffer>> => {
    const reply = await session.command({ prefix, ...args })
    if (E.isLeft(reply)) return E.left(`${prefix}: ${reply.left}`)
    const { code, text, data } = reply.right
    return code < 0 ? E.left(`${prefix}: Error ${errnoName(code)}: ${text}`) : E.right(data)
  }
  const problems: string[] = []
  const readOptional = async (prefix: ReadCommand, args = {}): Promise<Buffer | undefined> => {
    const reply = await read(prefix, args)
    if (E.isRight(reply)) return reply.right
    problems.push(reply.left)
    return undefined
  }
  const osdmap = await read('osd getmap')
  if (E.isLeft(osdmap)) return osdmap
  // Without an active manager, a monitor would block the commands that it forwards to the manager.
  const managers = await readOptional('mgr stat', JSON_FORMAT)
  const hasManager = /"available":\s?true/.test(managers?.toString() ?? '')
  if (managers !== undefined && !hasManager) problems.push('no manager is active')
  const pgmap = hasManager ? await readOptional('pg getmap') : undefined
  const runningConfig =
    pgmap === undefined
      ? undefined
      : await readOptional('config show', { who: `mon.${ranks[0] ?? ''}`, ...JSON_FORMAT })
  const osd = pgmap && firstRunningOsd(osdmap.right)
  const osdConfig =
    osd === undefined ? undefined : await readOptional('config show', { who: `osd.${osd}`, ...JSON_FORMAT })
  const monmap = await readOptional('mon getmap')
  const storedConfig = await readOptional('config dump', JSON_FORMAT)
  const dumps = {
    'dumps.json': manifestFile(),
    osdmap: osdmap.right,
    monmap,
    pgmap,
    'config.json': configFile(storedConfig, runningConfig),
    'osd-config.json': osdConfigFile(storedConfig, osdConfig),
    'fs.json': await readOptional('fs ls', JSON_FORMAT),
    'quorum.json': await readOptional('quorum_status', JSON_FORMAT),
    'fs-dump.json': fsDumpFile(await readOptional('fs dump', JSON_FORMAT)),
    'hostnames.json': hostnamesFile([
      await readOptional('osd metadata', JSON_FORMAT),
      await readOptional('mon metadata', JSON_FORMAT),
      await readOptional('mds metadata', JSON_FORMAT),
    ]),
  }
  return E.right({ dumps, problems })
}

/** Errors: why the osdmap could not be read. */
export const readCluster = (target: MonTarget): Promise<E.Either<string, ClusterDumps>> =>
  withSession(target, fetchDumps)
