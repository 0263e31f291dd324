/** The verdict of `monclave whatif`. Each hazard stands beside a similar change that is harmless. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { computePeering } from '#toolkit/simulation/peering.ts'
import { osdConfigFile, type Snapshot, withDefaultOptions } from '#toolkit/whatif/dumps.ts'
import { printWhatifResult } from '#toolkit/whatif/print.ts'
import { PG_STATES } from '#toolkit/whatif/statistics.ts'
import {
  type Asked,
  attempted,
  CLEAR,
  judged,
  predicted,
  recorded,
  recovering,
  rehearsed,
  replicated,
  settled,
  withMonitors,
  withStats,
  wrong,
} from './recorded.ts'

const SURE = '--yes-i-really-mean-it'

describe('the verdict on a healthy cluster', () => {
  for (const [line, expected] of [
    ['osd set noout then down host0 then up host0 then osd unset noout', CLEAR],
    ['down host0 host1 then up host0 host1', /^unavailable; \d+ PGs fall below min_size/],
    ['down host0 then up host0 then down host1', /^cannot_tell.*ok-to-stop/],
    ['osd set nodown then down osd.0', /^unavailable.*nodown/],
    ['osd crush unlink rack0 then osd crush unlink rack1', /^cannot_tell.*pg_temp in time/],
    ['osd add-nodown 1 then down osd.0', CLEAR],
    [
      'osd crush rule create-replicated r default room then osd pool set replicated crush_rule r',
      /^unavailable; 32 PGs are mapped to no OSD/,
    ],
    ['osd crush rule create-replicated r default rack then osd pool set replicated crush_rule r', CLEAR],
    [
      'osd crush rule create-replicated r default room then osd pool create p 8 8 replicated r',
      /^cannot_tell; 8 PGs of a new pool/,
    ],
    ['osd pool set replicated crush_rule osds then down host0', /^cannot_tell.*if their data has moved/],
    [
      `osd pool set replicated size 1 ${SURE} then osd pool set replicated size 3 then down host0`,
      /^unavailable.*too few copies/,
    ],
    ['down osd.0 then osd purge 0', /^cannot_tell.*safe-to-destroy/],
    ['osd pool set-quota replicated max_objects 320', /^unavailable; pool replicated is full/],
    ['osd pool set-quota replicated max_objects 321', CLEAR],
    [`osd force-create-pg 2.0 ${SURE}`, /^unavailable/],
    ['osd pool mksnap replicated s', CLEAR],
    ['osd pool mksnap replicated s then osd pool rmsnap replicated s', /^unavailable; a snapshot/],
    ['osd pg-temp 2.0 0 1', /^cannot_tell.*pg_temp/],
    ['osd primary-temp 2.0 0 then osd primary-temp 2.0 1', /^cannot_tell.*primary_temp/],
    ['osd blocklist add 192.0.2.1', /^cannot_tell.*blocklisted/],
    [`osd pool application disable replicated rados ${SURE}`, /^cannot_tell.*application tag/],
    [
      'osd pool application set replicated rados a b then osd pool set replicated compression_mode force',
      CLEAR,
    ],
    [
      'osd pool create cache 8 then osd tier add replicated cache',
      /^cannot_tell.*tiers of pool replicated is not modelled/,
    ],
    ['add host9 like host0 then osd pool set replicated pg_num 64', CLEAR],
  ] as const)
    it(`is ${expected.source} for \`${line}\``, () => judged(line, expected, { snapshot: replicated() }))

  it('names the step after which the outage begins', () => {
    assert.match(
      printWhatifResult(rehearsed('down host0 then down host1 then up rack0', { snapshot: replicated() })),
      /min_size \(step 2\)\./,
    )
  })

  it('lets an OSD be purged once its data has been recovered, but not with the last copies', () => {
    judged('osd purge 0', CLEAR, { snapshot: replicated('down osd.0 then out osd.0') })
    const snapshot = { ...recorded(), map: settled('down rack0 host2 then out rack0 host2').map }
    judged(
      [0, 1, 2, 4, 5, 6].map((osd) => `osd purge ${osd}`).join(' then '),
      /^unavailable.*never be recovered/,
      { snapshot },
    )
  })

  it('knows what LRC and SHEC can decode', () => {
    const poolOf = (profile: string): Asked => ({
      snapshot: replicated(
        `osd pool rm replicated replicated --yes-i-really-really-mean-it then osd erasure-code-profile set p ${profile} crush-failure-domain=osd then osd pool create e 16 16 erasure p then osd pool set e min_size 4`,
      ),
    })
    judged('down 0 1 2', CLEAR, poolOf('k=4 m=4'))
    judged('down 0', CLEAR, poolOf('plugin=lrc k=4 m=2 l=3'))
    judged('down 0 1 2', /^unavailable.*too few copies/, poolOf('plugin=lrc k=4 m=2 l=3'))
    judged('down 0 1', CLEAR, poolOf('plugin=shec k=4 m=3 c=2'))
    judged('down 0 1 2', /^cannot_tell.*guaranteed to repair/, poolOf('plugin=shec k=4 m=3 c=2'))
  })

  it('applies the hard limit of the OSDs, to the PG', () => {
    const [line, snapshot] = ['osd out 0', replicated()]
    const highest = Math.max(
      ...predicted(line, { snapshot }).osds.flatMap((osd) =>
        osd.pgs_after > osd.pgs_before ? osd.pgs_after : [],
      ),
    )
    const limited = (value: number): Asked => {
      const rows = [
        { section: 'osd', name: 'osd_max_pg_per_osd_hard_ratio', value: '1' },
        { section: 'osd', mask: 'class:hdd', name: 'mon_max_pg_per_osd', value: String(value) },
      ]
      return {
        snapshot: {
          ...snapshot,
          osdSettings: recorded({
            'osd-config.json': osdConfigFile(Buffer.from(JSON.stringify(rows)), undefined),
          }).osdSettings,
        },
      }
    }
    judged(line, CLEAR, limited(highest))
    judged(line, /^unavailable.*hard limit/, limited(highest - 1))
  })

  it('follows the monitor in marking a stopped OSD out, whose data then does not fit', () => {
    const snapshot = withStats(replicated(), { bytes: 1e9 })
    judged('osd set noout then down osd.0', CLEAR, { snapshot })
    judged('down osd.0', /^cannot_tell.*unless backfill stops/, { snapshot })
    judged('down osd.0', /^unavailable; pool replicated is full/, {
      snapshot: withStats(snapshot, { hasWholeLog: true }),
    })
  })

  it('does not count the data of a returning OSD twice', () => {
    judged('up osd.0', CLEAR, {
      snapshot: withStats(replicated('down osd.0'), { bytes: 1e9, hasWholeLog: true }),
    })
  })

  it('asks for the release of the clients when they need a new feature', () => {
    const snapshot = recorded({}, 20)
    const [id, stats] = [...snapshot.statistics!.pgs].find(
      ([pool]) => snapshot.map.poolNames.get(pool) === 'replicated',
    )!
    const line = `osd set-require-min-compat-client reef then osd pg-upmap-primary ${id}.0 ${stats.get(0)!.acting[1]!}`
    judged(line, /^cannot_tell.*features of reef/, { snapshot })
    judged(line, /^unavailable/, { snapshot, oldestClient: RELEASE.luminous })
    judged(line, CLEAR, { snapshot, oldestClient: RELEASE.reef })
  })
})

describe('the verdict with doubtful PGs', () => {
  it('needs statistics for stopping OSDs, moving data and lowering limits, but not for a flag', () => {
    const snapshot = { ...replicated(), statistics: undefined }
    for (const line of [
      'down osd.0',
      'out osd.0',
      'osd set-full-ratio 0.92',
      'osd pool set-quota replicated max_bytes 1T',
    ])
      judged(line, /^cannot_tell/, { snapshot })
    judged('osd set noout', CLEAR, { snapshot })
  })

  it('does not stop an OSD of PGs that are stale, inactive, inconsistent or reported for other OSDs', () => {
    const { active, stale, damaged, undersized } = PG_STATES
    for (const change of [
      { state: active | stale },
      { state: undersized },
      { state: active | damaged },
      { acting: [1] },
    ])
      judged('down osd.0', /^cannot_tell/, { snapshot: withStats(replicated(), change) })
  })

  it('stops only the recovering host during a recovery', () => {
    for (const snapshot of [
      recovering('saved'),
      withDefaultOptions(recovering('report.json.gz', 'pg-dump.json.gz')),
    ]) {
      judged('down host1', /^unavailable.*newest writes/, { snapshot })
      judged('down host0', CLEAR, { snapshot })
    }
    judged('down host1', /^cannot_tell/, { snapshot: withDefaultOptions(recovering('report.json.gz')) })
  })
})

describe('the verdict on monitors and sites', () => {
  const everywhere = (): Snapshot =>
    replicated('osd pool set replicated size 4 then osd pool set replicated min_size 2')

  it('counts the monitors of the failed buckets, and those that are out of the quorum', () => {
    const snapshot = withMonitors(everywhere(), ['host0', 'host1.example.com', 'host2'])
    judged('down rack0', /^unavailable.*quorum: 1 of 3/, { snapshot })
    judged('down host0 then down host2', /^unavailable.*quorum/, { snapshot })
    for (const line of ['down rack1', 'down 0 1 4 5', 'down host0 then up host0 then down host2'])
      judged(line, CLEAR, { snapshot })
    judged('down host0', /^unavailable.*quorum/, { snapshot: { ...snapshot, quorum: ['host0', 'host2'] } })
    judged('down host0', /^cannot_tell/, { snapshot: { ...snapshot, quorum: undefined } })
    judged('down host0', /^cannot_tell/, { snapshot: { ...snapshot, monmap: undefined } })
  })

  it('assumes the worst about monitors that it cannot locate', () => {
    const snapshot = withMonitors(everywhere(), ['a', 'b', 'c'])
    judged('down host0', CLEAR, { snapshot })
    for (const line of ['down rack0', 'down host0 host2'])
      judged(line, /^cannot_tell.*mon.a, mon.b, mon.c/, { snapshot })
    judged('down rack0', CLEAR, {
      snapshot,
      monitorPlaces: new Map([
        ['a', 'rack1'],
        ['b', 'none'],
      ]),
    })
    assert.match(
      wrong(attempted('down rack0', { snapshot, monitorPlaces: new Map([['d', 'none']]) })),
      /are: a, b, c/,
    )
  })

  it('needs both sites of a stretch cluster, unless the monitor of one fails with it', () => {
    const plain = withMonitors(
      everywhere(),
      ['a', 'b', 'c'],
      ['rack=rack0,host=m0', 'rack=rack1,host=m1', 'rack=third'],
    )
    const pool = {
      ...plain.map.pools.get(2n)!,
      peeringCrushBucketCount: 2,
      peeringCrushBucketTarget: 2,
      peeringCrushBucketBarrier: 3,
    }
    const map = {
      ...plain.map,
      pools: new Map([[2n, pool]]),
      stretchMode: { enabled: true, bucketCount: 2, degraded: 0, recovering: 0, bucket: 3 },
    }
    const snapshot = {
      ...plain,
      map,
      monmap: { ...plain.monmap!, stretchModeEnabled: true, tiebreakerMon: 'c' },
    }
    judged('down host0 host1', /^unavailable; 32 PGs of stretch pools/, { snapshot })
    for (const line of [
      'down host0 host2',
      'down rack0',
      'down rack0 then up rack0 then wait then down rack1',
    ])
      judged(line, CLEAR, { snapshot })
    judged('down rack0 then up rack0 then down rack1', /^unavailable/, { snapshot })
    const withClass = (steps: string): string =>
      `osd crush rm-device-class all then osd crush set-device-class ssd all then osd crush rule create-replicated r default host ssd then osd pool set replicated crush_rule r then wait then ${steps}`
    judged(withClass('osd stat'), CLEAR, { snapshot })
    judged(withClass('down rack0'), /^cannot_tell; under Ceph's monitor, the pool replicated is inactive/, {
      snapshot,
    })
    judged('down rack0 then osd pool create new 1', /Ceph's monitor halves the size of the new pool new/, {
      snapshot,
    })
    const squid = { ...snapshot, monmap: { ...snapshot.monmap, minMonRelease: RELEASE.squid } }
    judged(`mon disable_stretch_mode ${SURE}`, /^(?!.*not modelled)/, { snapshot: squid })
    assert.equal(
      settled(`mon disable_stretch_mode ${SURE}`, { snapshot: squid }).map.stretchMode.enabled,
      false,
    )
    judged('osd crush rename-bucket rack0 east', /^cannot_tell; Ceph's monitor accepts/, { snapshot })
    judged('osd crush move host0 root=default rack=rack9', /^\w+;.*site without monitors/, { snapshot })
  })
})

describe('a simulated PG', () => {
  it('is not served by its former OSDs while its up set is empty', () => {
    const { map } = recorded()
    const actingFor = (up: readonly number[]) =>
      computePeering(map, map.pools.get(2n)!, up, [0, 1, 2], false).acting
    assert.deepEqual([actingFor([]), actingFor([3])], [[], [0, 1, 2]])
  })
})
