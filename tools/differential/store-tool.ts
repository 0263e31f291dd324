/** Ceph's tools that make or change the store of a stopped monitor. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { type CephRelease, runProgram } from '../harness/real/ceph-release.ts'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'
import { copyOf } from '../harness/store/entries.ts'

const right = <A>(result: E.Either<unknown, A>): A => {
  assert.ok(E.isRight(result), JSON.stringify(result))
  return result.right
}

/** Stands in for `ceph-objectstore-tool --op update-mon-db`, which needs an OSD's store: a new store with only the osdmaps. */
const copyOsdmaps = async (from: string, to: string): Promise<void> => {
  const source = right(await openKv(join(from, 'store.db'), { create: false })())
  const store = copyOf(source)
  await source.close()
  const puts = [...store.after(undefined)]
    .filter(([prefix, key]) => prefix === 'osdmap' && /^(full_)?(\d+|latest)$|_committed$/.test(key))
    .map(([prefix, key]) => put(prefix, key, expectDefined(store.get(prefix, key), key)))
  const target = right(await openKv(join(to, 'store.db'), { create: true })())
  right(await target.commit(transactionOf(puts), { sync: true })())
  await target.close()
}

/** `tool` is a command of ceph-monstore-tool: `compact`, `store-copy`, `rewrite-crush` (with `crushmap`) or `rebuild`. */
export const runStoreTool = async (
  tool: string,
  { programs }: CephRelease,
  cluster: QuorumCluster,
  name: string,
  crushmap: Buffer,
): Promise<void> => {
  const at = (file: string): string => join(cluster.directory, file)
  const [data, made] = [cluster.dataDirectory(name), at('made')]
  const run = (directory: string, ...args: readonly string[]): string =>
    runProgram(programs, 'ceph-monstore-tool', [directory, tool, ...args])
  if (tool === 'compact') return void run(data)
  if (tool === 'rewrite-crush') {
    writeFileSync(at('crushmap'), crushmap)
    return void run(data, '--', '--crush', at('crushmap'))
  }
  mkdirSync(made)
  if (tool === 'store-copy') run(data, made)
  else {
    await copyOsdmaps(data, made)
    writeFileSync(join(made, 'kv_backend'), 'rocksdb\n')
    run(made, '--', '--keyring', at('keyring'), '--monmap', at('monmap'))
  }
  rmSync(join(data, 'store.db'), { recursive: true })
  renameSync(join(made, 'store.db'), join(data, 'store.db'))
  rmSync(made, { recursive: true })
}
