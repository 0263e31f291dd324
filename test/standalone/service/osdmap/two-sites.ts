/** A cluster over two sites, with a tiebreaker at a third. */
import assert from 'node:assert/strict'
import { addMon, monInfo } from '#ceph/map/mon-map/edit.ts'
import { ELECTION_STRATEGY, EMPTY_MON_MAP, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StretchMode } from '#ceph/map/osd-map/osd-map.ts'
import type { CommandReply, ServicePendings } from '#service/contract.ts'
import { goodCommand } from '#tools/harness/service/command-of.ts'
import { type Harness, testSession } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

export const SITES = { a: 'east', b: 'west', c: 'third' } as const
export const EAST = 0
export const WEST = 1
export const BEFORE = 1n
export const DATACENTER = 8
export const BOTH: StretchMode = {
  enabled: true,
  bucketCount: 2,
  degraded: 0,
  recovering: 0,
  bucket: DATACENTER,
}

export const monMap: MonMap = Object.entries(SITES).reduce<MonMap>(
  (map, [name, site]) => addMon(map, { ...monInfo(name, []), crushLoc: new Map([['datacenter', site]]) }),
  { ...EMPTY_MON_MAP, epoch: 1, strategy: ELECTION_STRATEGY.connectivity },
)

/** The osdmap service together with the monmap of three monitors, which proposals can change. */
export const twoSites = (): Harness<'osdmap'> => {
  const harness = freshOsdmap()
  useMonMap(harness, monMap)
  useQuorum(harness, [0, 1, 2])
  for (const site of ['east', 'west'])
    harness.command({
      prefix: 'osd crush add-bucket',
      name: site,
      type: 'datacenter',
      args: ['root=default'],
    })
  for (const [id, site] of ['east', 'west'].entries()) {
    harness.command({ prefix: 'osd create' })
    const args = ['root=default', `datacenter=${site}`, `host=${site}-1`]
    harness.command({ prefix: 'osd crush add', id, weight: 1, args })
    harness.message(bootOf(id), sessionOf(id))
  }
  harness.command({ prefix: 'osd pool create', pool: 'before', pg_num: 1 })
  return harness
}

export const useMonMap = (harness: Harness<'osdmap'>, map: MonMap): void => {
  harness.context = { ...harness.context, monmap: map }
  harness.otherPendings = { ...harness.otherPendings, monmap: { map, isChanged: false } }
}

export const useQuorum = (harness: Harness<'osdmap'>, ranks: readonly number[]): void => {
  const { context } = harness
  harness.context = { ...context, quorum: { ...context.quorum, ranks } }
}

/** Runs a command of the monmap service, and commits its changes to both maps. */
export const stretch = (
  harness: Harness<'osdmap'>,
  words: Readonly<Record<string, unknown>>,
): CommandReply => {
  const { known, command } = goodCommand(words, harness.context.release)
  const osdmap = harness.service.createPending(harness.context)
  const pendings = { ...harness.otherPendings, osdmap } as ServicePendings
  const request = { session: testSession(), message: { _tag: 'MPing' } as never, tid: 1n, command }
  const result = known.update?.(harness.context, pendings, request, command)
  assert.ok(result?._tag === 'Prepared' || result?._tag === 'Replied')
  if (result._tag === 'Prepared') {
    if (result.pendings.monmap !== undefined) useMonMap(harness, result.pendings.monmap.map)
    if (result.pendings.osdmap !== undefined) harness.propose(result.pendings.osdmap)
  }
  const reply = (result._tag === 'Prepared' ? result.afterCommit : result.effects).find(
    (effect) => effect._tag === 'CommandReply',
  )
  assert.ok(reply !== undefined)
  return reply.reply
}

export const ENABLE = {
  prefix: 'mon enable_stretch_mode',
  tiebreaker_mon: 'c',
  new_crush_rule: 'replicated_rule',
  dividing_bucket: 'datacenter',
}

export const DISABLE = { prefix: 'mon disable_stretch_mode', yes_i_really_mean_it: true }

export const stretchedSites = (): Harness<'osdmap'> => {
  const harness = twoSites()
  assert.deepEqual(stretch(harness, ENABLE).code, 0)
  return harness
}

export const poolOf = ({ state }: Harness<'osdmap'>, id = BEFORE) => {
  const pool = state.map.pools.get(id)
  assert.ok(pool !== undefined)
  return pool
}

export const goDown = (harness: Harness<'osdmap'>, osd: number): void =>
  void harness.command({ prefix: 'osd down', ids: [String(osd)] })
