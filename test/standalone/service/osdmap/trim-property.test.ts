/** No trim of osdmaps passes what a PG or an OSD still needs, whichever beacons arrive while pools and OSDs change. */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { osdIsIn, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { SERVICES } from '#service/registry.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const OSDS = 3
const EPOCHS_MIN = 2
/** More than one chunk of the table of clean epochs. */
const PGS = 66

const osd = fc.nat(OSDS - 1)
const lag = fc.nat(6)
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      is: fc.constant('beacon' as const),
      osd,
      lag,
      cleanLag: lag,
      skipped: fc.option(fc.nat(PGS - 1), { freq: 2 }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ is: fc.constant('epoch' as const) }) },
  { weight: 1, arbitrary: fc.record({ is: fc.constantFrom('down' as const, 'out' as const), osd }) },
)

describe('the trim of osdmaps', () => {
  it('keeps exactly the epochs that a PG or an OSD may need, and mon_min_osdmap_epochs', async () => {
    let trims = 0
    const property = fc.property(
      fc.array(step, { minLength: 10, maxLength: 30 }),
      fc.boolean(),
      (steps, is16) => {
        const harness = withOsdsUp(OSDS, { options: testOptions({ mon_min_osdmap_epochs: `${EPOCHS_MIN}` }) })
        harness.keepsLeaderState = true
        if (!is16) {
          const { pending } = harness
          harness.propose(withInc(pending, { newRequireOsdRelease: RELEASE.quincy }))
        }
        harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: PGS })
        const seeds = Array.from({ length: PGS }, (_, seed) => seed)
        const trimTo = (): bigint | undefined => SERVICES.osdmap.trimTo?.(harness.context, harness.pending)
        for (const seed of seeds)
          harness.message({ _tag: 'MOSDPGCreated', version: 0n, pg: { pool: 1n, seed } }, sessionOf(0))
        const [cleanEpochs, osdEpochs] = [seeds.map(() => 0), new Map<number, number>()]
        for (const next of steps) {
          const { map } = harness.state
          if (next.is === 'epoch')
            harness.command({
              prefix: 'osd pool set-quota',
              pool: 'p',
              field: 'max_objects',
              val: `${map.epoch}`,
            })
          else if (next.is !== 'beacon') harness.command({ prefix: `osd ${next.is}`, ids: [`${next.osd}`] })
          else if (osdIsUp(map, next.osd)) {
            const epoch = Math.max(map.epoch - next.lag, map.osds[next.osd]?.info.upFrom ?? 0)
            const minLastEpochClean = Math.max(1, epoch - next.cleanLag)
            const reported = seeds.filter((seed) => seed !== next.skipped)
            const pgs = reported.map((seed) => ({ pool: 1n, seed }))
            const fields = { lastPurgedSnapsScrub: UTIME_ZERO, reportIntervalSeconds: 300 }
            harness.message(
              { _tag: 'MOSDBeacon', version: BigInt(epoch), pgs, minLastEpochClean, ...fields },
              sessionOf(next.osd),
            )
            osdEpochs.set(next.osd, epoch)
            for (const seed of reported)
              cleanEpochs[seed] = Math.max(cleanEpochs[seed] ?? 0, minLastEpochClean)
          }
          const now = harness.state.map
          const needed = [...osdEpochs].flatMap(([id, epoch]) =>
            osdIsUp(now, id) || (is16 && osdIsIn(now, id)) ? [epoch] : [],
          )
          const oldest = Math.min(now.epoch - EPOCHS_MIN, ...cleanEpochs, ...needed)
          assert.equal(trimTo(), oldest > harness.state.firstCommitted ? BigInt(oldest) : 0n)
          trims += Number(trimTo() !== 0n)
        }
      },
    )
    await fc.assert(property, { numRuns: 30 })
    assert.ok(trims > 0)
  })
})
