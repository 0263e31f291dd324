/** Checks that committed maps refer only to things that exist. */
import assert from 'node:assert/strict'
import { pgOfKey } from '#ceph/codec/type/pg-key.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { ServiceStates } from '#service/contract.ts'

function* danglingIn({
  osdmap: { map },
  mdsmap,
}: Pick<ServiceStates, 'osdmap' | 'mdsmap'>): Generator<string> {
  const missing = (owner: string, ids: readonly bigint[]): readonly string[] =>
    ids.filter((id) => id >= 0n && !map.pools.has(id)).map((id) => `${owner} refers to pool ${id}`)
  for (const [id, pool] of map.pools) {
    const { crushRule, erasureCodeProfile: profile } = pool
    yield* missing(`pool ${id}`, [...pool.tiers, pool.tierOf, pool.readTier, pool.writeTier])
    if (map.crush.rules[crushRule] === undefined) yield `pool ${id} refers to rule ${crushRule}`
    if (profile !== '' && !map.erasureCodeProfiles.has(profile))
      yield `pool ${id} refers to profile ${profile}`
  }
  yield* missing('a name', [...map.poolNames.keys()])
  for (const table of [map.pgTemp, map.primaryTemp, map.pgUpmap, map.pgUpmapItems])
    yield* missing(
      'a PG',
      [...table.keys()].map((key) => pgOfKey(key).pool),
    )
  for (const [id, { mdsMap }] of mdsmap.map.filesystems)
    yield* missing(`file system ${id}`, [mdsMap.metadataPool, ...mdsMap.dataPools])
}

export const assertReferences = ({ services: before }: MonitorState, { services }: MonitorState): void => {
  if (before.osdmap === services.osdmap && before.mdsmap === services.mdsmap) return
  for (const dangling of danglingIn(services)) assert.fail(`${dangling}, which does not exist`)
}
