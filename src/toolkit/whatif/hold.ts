/** Finds the pg_upmap_items that keep data on its present OSDs after a change, and tries them with the monitor's code. */
import { printable } from '#base/text.ts'
import { type PgKey, pgKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { haveWeights } from '#ceph/map/crush/verify-upmap.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { osdIsIn, osdIsUp, type OsdMap, type UpmapItems } from '#ceph/map/osd-map/osd-map.ts'
import { mappedOsds, placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { Context } from '#service/contract.ts'
import { countCopies, filterCopies, type OsdSet, osdDifference } from './availability.ts'
import { type CommandJson, mapOf, withCommands } from './copy.ts'
import type { Prediction } from './evaluate.ts'

export interface Hold {
  /** Command lines, to be run after the steps. */
  readonly commands: readonly string[]
  /** The number of PGs that then move no data. */
  readonly held: number
  /** The PGs that still move; a command may hold some of their copies. */
  readonly unheld: readonly { readonly pgid: string; readonly reason: string }[]
}

interface Candidate {
  readonly key: PgKey
  readonly pool: Pool
  readonly holders: OsdSet
  /** The upmaps to try, best first. */
  readonly attempts: readonly UpmapItems[]
  readonly obstacle: string
}

/** The commands of one epoch; the cost of a command grows with the number before it. */
const EPOCH_COMMANDS = 500

/** The pairs that turn `raw` into `wanted`. A pair is skipped while its target is in the set, so order matters, and cycles are left out. */
const pairsFor = (pool: Pool, raw: OsdSet, wanted: OsdSet): UpmapItems => {
  const [osds, pairs]: [number[], [number, number][]] = [[...raw], []]
  const isFree = (osd: number | undefined): boolean => isOsd(osd) && !osds.includes(osd)
  for (
    let at = wanted.findIndex(isFree);
    at >= 0 && pairs.length < pool.size;
    at = wanted.findIndex(isFree)
  ) {
    const position = pool.type === POOL_TYPE.replicated ? osds.findIndex((osd) => !wanted.includes(osd)) : at
    const [from, to] = [osds[position], wanted[at]]
    if (from === undefined || to === undefined) break
    osds[position] = to
    pairs.push([from, to])
  }
  return pairs
}

const candidateOf = (map: OsdMap, old: Pool, pool: Pool, key: PgKey, holders: OsdSet): Candidate => {
  const common = { key, pool, holders }
  if (pool.pgNum !== old.pgNum || pool.pgpNum !== old.pgpNum)
    return { ...common, attempts: [], obstacle: 'the manager changes pg_num and pgp_num gradually' }
  if (map.pgUpmap.has(key)) return { ...common, attempts: [], obstacle: 'it has a pg_upmap' }
  const wanted = filterCopies(
    pool,
    holders,
    (osd) => osdIsUp(map, osd) && osdIsIn(map, osd) && haveWeights(map.crush, pool.crushRule, [osd]),
  )
  const { raw } = mappedOsds(map, key)
  const pairs = pairsFor(pool, raw, wanted)
  const attempts = [
    pairs,
    ...(pool.type === POOL_TYPE.replicated ? [pairsFor(pool, raw.toReversed(), wanted)] : []),
  ]
  if (wanted !== holders)
    return {
      ...common,
      attempts,
      obstacle: 'an OSD with its data is down, out, without weight or outside the rule',
    }
  if (countCopies(holders) < pool.size) return { ...common, attempts, obstacle: 'it needs another copy' }
  const hasCycle =
    pool.type !== POOL_TYPE.replicated && pairs.length < osdDifference(pool, wanted, raw).length
  return {
    ...common,
    attempts,
    obstacle: hasCycle
      ? 'its shards exchange their OSDs, which pg_upmap_items cannot undo'
      : 'the CRUSH rule does not allow its present OSDs',
  }
}

const prefixOf = (pairs: UpmapItems): string =>
  pairs.length === 0 ? 'osd rm-pg-upmap-items' : 'osd pg-upmap-items'
const commandOf = (key: PgKey, pairs: UpmapItems): CommandJson => ({
  prefix: prefixOf(pairs),
  pgid: printPgKey(key),
  ...(pairs.length === 0 ? {} : { id: pairs.flat() }),
})

const countMoves = (map: OsdMap, { key, pool, holders }: Candidate): number =>
  osdDifference(pool, placementOf(map, key).up, holders).length

interface Best {
  readonly candidate: Candidate
  moves: number
  pairs?: UpmapItems
  refusal?: string
}

/** Tries one attempt of each PG that still moves, and keeps it if fewer copies move once the monitor has dropped invalid upmaps. */
const tryAttempt = (copy: Context, all: readonly Best[], attempt: number): void => {
  const open = all.flatMap((best) => {
    const pairs = best.candidate.attempts[attempt]
    return best.moves > 0 && pairs !== undefined
      ? [{ best, pairs, command: commandOf(best.candidate.key, pairs) }]
      : []
  })
  for (let at = 0; at < open.length;) {
    const result = withCommands(
      copy,
      open.slice(at, at + EPOCH_COMMANDS).map(({ command }) => command),
    )
    for (const [i, { best, pairs }] of open.slice(at, at + result.replies.length).entries()) {
      const [reply, moves] = [result.replies[i], countMoves(mapOf(result.copy), best.candidate)]
      if (reply !== undefined && reply.code < 0) best.refusal = reply.text
      else if (moves < best.moves) Object.assign(best, { moves, pairs })
    }
    at += result.replies.length
  }
}

export const planHold = (first: OsdMap, { copy, map, pools }: Prediction): Hold => {
  const all = pools.flatMap(({ id, pgs }) => {
    const [old, pool] = [first.pools.get(id), map.pools.get(id)]
    if (old === undefined || pool === undefined) return []
    return pgs.flatMap(({ seed, holders, up }): readonly Best[] => {
      const moves = osdDifference(pool, up, holders).length
      return moves === 0
        ? []
        : [{ candidate: candidateOf(map, old, pool, pgKey({ pool: id, seed }), holders), moves }]
    })
  })
  for (const attempt of [0, 1]) tryAttempt(copy, all, attempt)
  return {
    commands: all.flatMap(({ candidate, pairs }) =>
      pairs === undefined
        ? []
        : ['ceph', prefixOf(pairs), printPgKey(candidate.key), ...pairs.flat()].join(' '),
    ),
    held: all.filter(({ moves }) => moves === 0).length,
    unheld: all
      .filter(({ moves }) => moves > 0)
      .map(({ candidate, refusal }) => ({
        pgid: printPgKey(candidate.key),
        reason: refusal ?? candidate.obstacle,
      })),
  }
}

/** The file of `--hold`: a shell script, and a runbook for `--steps`. */
export const holdFileText = ({ fsid, epoch }: OsdMap, { commands, unheld }: Hold): string =>
  [
    `# For cluster ${fsid} at epoch ${epoch}. Turn the balancer off and set norebalance and nobackfill,`,
    '# make the change, run these commands, and unset the flags.',
    ...commands,
    ...unheld.map(
      ({ pgid, reason }) => `# ${pgid} cannot be held: ${printable([reason.replaceAll('\n', ' ')])}`,
    ),
    '',
  ].join('\n')
