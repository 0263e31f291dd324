/** The simulated clusters of the sweep. Each layout is created once, and its stores are the start of all its cells. */
import assert from 'node:assert/strict'
import type { StoreView } from '#ceph/store/view.ts'
import { stretchSetup } from '../stretch-setup.ts'
import { Cluster } from '../system/cluster.ts'
import { type Layout, sizeOf } from './cell.ts'
import { CONTROL } from './control.ts'
import { createOsds } from './deaths.ts'

export type Program = 'ours' | 'control'

/** Long enough for the first commits of all services, and for the 15 s in which a new quorum may use Ceph's timeouts. */
const CREATION_MS = 20_000
/** Monitors that have just started wait longer for votes and leases. */
const START_MS = 3000

const newCluster = (layout: Layout, program: Program, seed: number): Cluster => {
  const size = sizeOf(layout)
  const writeMsMax = Array.from({ length: size }, () => 4)
  const hardware = { size, seed, writeMsMax, readMsMax: 0.2, windowBytes: 4 << 20 }
  const cluster = new Cluster({ ...hardware, ...(program === 'control' && CONTROL) })
  cluster.network.backsOff = true
  return cluster
}

export const untilWhole = (cluster: Cluster, ms: number): Promise<boolean> =>
  cluster.waitFor(() => cluster.isQuorum(cluster.mons), ms)

const start = async (cluster: Cluster, ms: number): Promise<void> => {
  for (const mon of cluster.mons) mon.start()
  await cluster.wait(ms)
  assert.ok(await untilWhole(cluster, 60_000), cluster.describe())
}

interface Created {
  readonly nowMs: number
  readonly stores: readonly StoreView[]
}

const create = async (layout: Layout, program: Program): Promise<Created> => {
  const cluster = newCluster(layout, program, 1)
  await start(cluster, CREATION_MS)
  for (const fields of layout === 'stretch' ? stretchSetup(sizeOf(layout)) : []) {
    const { result, text } = await cluster.ask(cluster.mon(0), fields)
    assert.equal(result, 0, text)
  }
  await createOsds(cluster)
  await cluster.wait(CREATION_MS)
  return { nowMs: cluster.now, stores: cluster.mons.map(({ disk }) => disk.current) }
}

const created = new Map<string, Created>()

/** A whole quorum that has had no fault. */
export const freshCluster = async (layout: Layout, program: Program, seed: number): Promise<Cluster> => {
  const key = `${layout} ${program}`
  const { nowMs, stores } = created.get(key) ?? (await create(layout, program))
  created.set(key, { nowMs, stores })
  const cluster = newCluster(layout, program, seed)
  cluster.loop.now = nowMs
  for (const [index, store] of stores.entries()) cluster.mon(index).disk.replace(store)
  await start(cluster, START_MS)
  return cluster
}
