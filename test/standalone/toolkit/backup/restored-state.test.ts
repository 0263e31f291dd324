/**
 * A restored cluster equals one that never failed. After random steps, an old backup is restored with the newest osdmaps. The osdmap and
 * all that follows from it must be as if nothing had failed, and the other services as in the backup, except for the listed differences.
 * Then both clusters go on, and must trim their osdmaps.
 */
import assert from 'node:assert/strict'
import { osdExists, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { storedHealth } from '#service/health/gather.ts'
import { SERVICES } from '#service/registry.ts'
import { readStoreContents } from '#toolkit/backup/contents.ts'
import { reconcileFsMap } from '#toolkit/backup/file-systems.ts'
import { type OsdmapSource, osdmapSourceOf } from '#toolkit/backup/history.ts'
import { joinHistories } from '#toolkit/backup/preflight.ts'
import { renewStore } from '#toolkit/backup/renew.ts'
import { OSDMAP_EPOCHS_MIN } from '#tools/harness/service/random/all-services.ts'
import { RandomCluster } from '#tools/harness/service/random/cluster.ts'
import { differences, differenceText } from '#tools/harness/service/random/differences.ts'
import { copyOf } from '#tools/harness/store/entries.ts'
import { memoryKv } from '#tools/harness/store/memory-kv.ts'

const SEEDS = 12 * Number(process.env['MONCLAVE_FUZZ_FACTOR'] ?? 1)
const STEPS_MAX = 200
/** The beacon of each of the four OSDs commits an epoch. */
const EPOCHS_KEPT_MAX = OSDMAP_EPOCHS_MIN + 4

/** What differs from the cluster that never failed. */
const DIFFERENCES: readonly (readonly [why: string, path: RegExp])[] = [
  ['Versions jump ahead.', /^(?!osdmap)\w+\.(firstCommitted|lastCommitted|map\.epoch)$/],
  [
    'So do the epochs inside maps.',
    /^(mdsmap\.map\.filesystems\.\d+\.mdsMap|nvmeofgw\.map\.groups\.[^.]*)\.epoch$/,
  ],
  ['So do global ids.', /^auth\.(maxGlobalId|keys\.version)$/],
  [
    'The monmap has only the survivor.',
    /^(monmap\.map\.(lastChanged|mons\.b|ranks\.1|removedRanks)|configKeys\.monclave\/lost-monitors)/,
  ],
  [
    'No PG is created again, because its data may be elsewhere.',
    /^osdmap\.creatingPgs\.(lastScanEpoch|pgs\.\d+)$/,
  ],
]

const run = (cluster: RandomCluster, steps: number): void => {
  for (let step = 0; step < steps; step++) {
    const sent = cluster.step()
    if (sent !== undefined) cluster.deliver(sent)
  }
}

const restore = async (backup: StoreView, osd: OsdmapSource, nowMs: number): Promise<StoreView> => {
  const history = joinHistories({ name: 'the backup', store: backup }, [osd], false)
  const { fsMap } = readStoreContents(backup)
  const kv = memoryKv(backup)
  const request = {
    ...{ history, fsMap: fsMap && reconcileFsMap(fsMap, history.newest, [], []).map },
    ...{ awaited: [], absent: new Map<number, number>(), held: [] },
    ...{ names: ['a'], lostOutsideMonmap: [], otherStores: [], isOfVault: true, nowMs },
  }
  await renewStore(kv, backup, request, [], () => undefined)
  return copyOf(kv)
}

const entriesOf = ({ context: { store } }: RandomCluster, prefix: string) => new Map(store.range(prefix))

/** The states of the services, and what they keep only in the store. `newest` supplies all that follows from the osdmap. */
const contentsOf = (cluster: RandomCluster, newest = cluster) => ({
  ...cluster.services,
  osdmap: newest.state,
  configKeys: entriesOf(cluster, 'mon_config_key'),
  purgedSnaps: entriesOf(newest, 'osd_snap'),
  healthChecks: Object.fromEntries(
    SERVICE_ORDER.map((name) => [
      name,
      storedHealth((name === 'osdmap' ? newest : cluster).context.store, name),
    ]),
  ),
  // Only an OSD's boot has its metadata. So it may be that of the backup, but not that of another OSD with the same id.
  osdMetadata: new Map(
    [...entriesOf(cluster, 'osd_metadata')].filter(([id]) => {
      const [old, { map }] = [cluster.state.map, newest.state]
      return (
        cluster === newest ||
        (osdExists(map, Number(id)) && osdOf(map, Number(id)).uuid === osdOf(old, Number(id)).uuid)
      )
    }),
  ),
})

const assertEqual = (expected: unknown, actual: unknown): void => {
  const unlisted = differences(expected, actual).filter(
    ({ path }) => !DIFFERENCES.some(([, listed]) => listed.test(path)),
  )
  assert.deepEqual(unlisted.map(differenceText), [])
}

/** OSDs boot and report that all PGs are clean. Returns how many epochs the leader then keeps. */
const epochsKept = (cluster: RandomCluster): number => {
  cluster.settleOsds()
  cluster.sendOsdBeacons()
  const trimTo = SERVICES.osdmap.trimTo?.(cluster.context, cluster.pending) ?? 0n
  return cluster.state.map.epoch - Number(trimTo)
}

describe('a cluster that is restored from an old backup and the newest osdmaps', () => {
  for (let seed = 1; seed <= SEEDS; seed++)
    it(`equals one that never failed, and trims its osdmaps: seed ${seed}`, async () => {
      const cluster = new RandomCluster(seed)
      run(cluster, cluster.random.below(STEPS_MAX))
      const backup = cluster.context.store
      run(cluster, STEPS_MAX)
      const store = await restore(backup, osdmapSourceOf(cluster.context.store, 'osd.0'), cluster.context.now)
      const leaderOf = (contents: StoreView): RandomCluster => new RandomCluster(seed, cluster, contents)
      const [restored, neverFailed] = [leaderOf(store), leaderOf(cluster.context.store)]
      assertEqual(contentsOf(leaderOf(backup), neverFailed), contentsOf(restored))
      assert.equal(restored.state.creatingPgs.pgs.size, 0)

      for (const one of [neverFailed, restored])
        assert.ok(epochsKept(one) <= EPOCHS_KEPT_MAX, 'osdmaps are trimmed')
    })
})

describe('the health of a restored osdmap', () => {
  for (const [warns, codes] of [
    ['true', ['POOL_NO_REDUNDANCY']],
    ['false', []],
  ] as const)
    it(`follows the configuration database: mon_warn_on_pool_no_redundancy = ${warns}`, async () => {
      const cluster = new RandomCluster(1)
      assert.equal(
        cluster.run({
          prefix: 'config set',
          who: 'mon',
          name: 'mon_warn_on_pool_no_redundancy',
          value: warns,
        }),
        0,
      )
      const backup = cluster.context.store
      assert.equal(cluster.run({ prefix: 'osd pool create', pool: 'single', pg_num: 1, size: 1 }), 0)
      const store = await restore(backup, osdmapSourceOf(cluster.context.store, 'osd.0'), cluster.context.now)
      assert.deepEqual([...storedHealth(store, 'osdmap').keys()], codes)
    })
})
