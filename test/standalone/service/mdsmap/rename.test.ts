/** File systems that change their names. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { FsCluster } from './fs-cluster.ts'

const SURE = { yes_i_really_mean_it: true }

const clusterOf = (...names: readonly string[]): FsCluster => {
  const cluster = new FsCluster()
  cluster.context = { ...cluster.context, release: RELEASE.tentacle }
  cluster.ok({ prefix: 'fs flag set', flag_name: 'enable_multiple', val: 'true' })
  for (const name of names) cluster.newFilesystem(name)
  return cluster
}

const close = (cluster: FsCluster, name: string): void => {
  cluster.ok({ prefix: 'fs fail', fs_name: name })
  cluster.ok({ prefix: 'fs set', fs_name: name, var: 'refuse_client_session', val: 'true' })
}

/** For each pool of a file system, the file system that its application tag names. */
const tagsOf = ({ context }: FsCluster, name: string): readonly unknown[] => {
  const { map } = context.services.osdmap
  const pools = [...map.poolNames].filter(([, pool]) => pool.startsWith(`${name}.`))
  return pools.map(([id]) =>
    [...(map.pools.get(id)?.applicationMetadata.get('cephfs')?.values() ?? [])].join(),
  )
}

describe('fs rename', () => {
  it('requires refuse_client_session, and updates the application tags of the pools', () => {
    const cluster = clusterOf('a')
    const rename = (): string =>
      cluster.command({ prefix: 'fs rename', fs_name: 'a', new_fs_name: 'b', ...SURE }).text
    assert.match(rename(), /flag 'refuse_client_session' must be set/)
    close(cluster, 'a')
    assert.match(rename(), /^File system is renamed/)
    assert.deepEqual(tagsOf(cluster, 'a'), ['b', 'b'])
    assert.match(rename(), /may already have been renamed/)
  })
})

describe('fs swap', () => {
  it('swaps the names, and the ids on request', () => {
    const cluster = clusterOf('a', 'b')
    const idOf = (name: string): number => findFilesystemByName(cluster.map, name)?.fscid ?? -1
    const poolOf = (name: string): bigint =>
      findFilesystemByName(cluster.map, name)?.mdsMap.metadataPool ?? -1n
    const [idA, idB, poolA] = [idOf('a'), idOf('b'), poolOf('a')]
    const swap = (swapIds: string): string =>
      cluster.command({
        prefix: 'fs swap',
        ...{ fs1_name: 'a', fs1_id: idA, fs2_name: 'b', fs2_id: idB },
        swap_fscids: swapIds,
        ...SURE,
      }).text
    for (const name of ['a', 'b']) close(cluster, name)
    assert.match(swap('yes'), /^File system names and FSCIDs {2}have been swapped/)
    assert.deepEqual([idOf('a'), idOf('b'), poolOf('b')], [idA, idB, poolA])
    assert.deepEqual(tagsOf(cluster, 'a'), ['b', 'b'])
    assert.match(swap('no'), /^File system names {2}have been swapped/)
    assert.deepEqual([idOf('a'), idOf('b'), poolOf('a')], [idB, idA, poolA])
    assert.match(swap('no'), /^FSCIDs provided in command arguments are swapped/)
  })
})
