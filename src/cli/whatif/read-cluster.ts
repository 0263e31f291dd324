/**
 * Reads the dumps from a running cluster. These are the only commands that `monclave whatif` sends: the user's steps never reach this
 * module.
 */
import * as E from 'fp-ts/lib/Either.js'
import { sendMonCommand, fetchMonMap, type MonTarget } from '../../client/mon-client.ts'
import { errnoName } from '../../service/errno.ts'
import { configFile, type Dumps, manifestFile } from '../../whatif/dumps.ts'

/** The commands that are sent. Each needs only the capability `r`. The monitor forwards the last two to the manager. */
type ReadCommand =
  'osd getmap' | 'mon getmap' | 'config dump' | 'fs ls' | 'mgr stat' | 'config show' | 'pg getmap'

interface ClusterDumps {
  readonly dumps: Dumps
  /** The reasons why optional dumps could not be read. */
  readonly problems: readonly string[]
}

const JSON_FORMAT = { format: 'json' }

const fetchDumps = async (target: MonTarget): Promise<E.Either<string, ClusterDumps>> => {
  const map = await fetchMonMap(target)()
  if (E.isLeft(map)) return map
  const { fsid, ranks } = map.right
  const read = async (prefix: ReadCommand, args = {}): Promise<E.Either<string, Buffer>> => {
    const command = { prefix, ...args }
    const reply = await sendMonCommand(target, { fsid, command, input: Buffer.alloc(0), isTell: false })()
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
  const dumps = {
    'dumps.json': manifestFile(),
    osdmap: osdmap.right,
    monmap: await readOptional('mon getmap'),
    pgmap,
    'config.json': configFile(await readOptional('config dump', JSON_FORMAT), runningConfig),
    'fs.json': await readOptional('fs ls', JSON_FORMAT),
  }
  return E.right({ dumps, problems })
}

/** Reads the dumps from the first monitor that returns its osdmap. Errors: the error of the last monitor tried. */
export const readCluster = async (targets: readonly MonTarget[]): Promise<E.Either<string, ClusterDumps>> => {
  let result: E.Either<string, ClusterDumps> = E.left('no monitor')
  for (const target of targets) {
    result = await fetchDumps(target)
    if (E.isRight(result)) break
  }
  return result
}
