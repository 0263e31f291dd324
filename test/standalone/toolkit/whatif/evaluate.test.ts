/** Predictions for a recorded cluster; test/fixture/whatif/README.md describes it. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { fixture } from '#test/fixture/fixture.ts'
import type { Snapshot } from '#toolkit/whatif/dumps.ts'
import { sumOf } from '#toolkit/whatif/health.ts'
import { printWhatifResult } from '#toolkit/whatif/print.ts'
import { attempted, predicted, recorded, rehearsed } from './recorded.ts'

/** Of each pool with data; `rados bench` adds an object of its own. */
const [OBJECTS, BYTES] = [801, 400 * (262_144 + 50_000) + 24]

/** The cluster as it is when `line` has been carried out, with the old statistics. */
const after = (line: string): Snapshot => ({ ...recorded(), map: rehearsed(line).prediction!.map })

const lastReply = (...args: Parameters<typeof rehearsed>): string =>
  rehearsed(...args).replies.at(-1)!.reply.text

describe('a rehearsal', () => {
  it('places PGs as osdmaptool does, and lists exactly those that change', () => {
    const { map } = recorded()
    const wanted = fixture('whatif/16-out-2.tsv')
      .toString()
      .trim()
      .split('\n')
      .map((line) => line.split('\t'))
      .filter(([pgid = '', up]) => {
        const [pool = '', seed = ''] = pgid.split('.')
        return (
          up !== JSON.stringify(placementOf(map, pgKey({ pool: BigInt(pool), seed: parseInt(seed, 16) })).up)
        )
      })
    const { pools, unavailable, checks } = predicted('osd out 2')
    assert.equal(wanted.length, 23)
    assert.deepEqual(
      pools.flatMap(({ pgs }) => pgs.map(({ pgid, up }) => [pgid, JSON.stringify(up)])),
      wanted.map((row) => row.slice(0, 2)),
    )
    assert.deepEqual([unavailable, checks], [[], []])
  })

  it('starts from the PGs and the usage that `ceph osd df` has shown', () => {
    assert.deepEqual(
      predicted('osd stat').osds.map(
        ({ pgs_before: pgs, usage }) => `${pgs} ${((100 * usage!.before) / usage!.total).toFixed(2)}`,
      ),
      ['17 17.28', '23 18.55', '23 18.30', '23 18.23', '26 18.70', '13 16.86', '16 17.01', '20 18.14'],
    )
  })

  it('moves one copy of the pool for one more replica, and frees as much for one fewer', () => {
    const more = predicted('osd pool set replicated size 4').pool('replicated')
    assert.deepEqual(more.moved, { pgs: 32, objects: OBJECTS, bytes: BYTES })
    assert.deepEqual([more.degraded_objects, more.misplaced_objects], [OBJECTS, 0])
    const fewer = predicted('osd pool set replicated size 2')
    assert.equal(fewer.pool('replicated').moved.pgs, 0)
    assert.equal(
      sumOf(fewer.osds, (osd) => osd.bytes_released!),
      BYTES,
    )
  })

  it('counts a shard as half of a 2+2 PG, and moves one that only changes its position', () => {
    const [first, second, ...rest] = placementOf(recorded().map, pgKey({ pool: 3n, seed: 0 })).up
    const { moved } = predicted(`osd pg-upmap 3.0 ${second} ${first} ${rest.join(' ')}`).pool('erasure')
    const size = recorded().statistics!.pgs.get(3n)!.get(0)!
    assert.deepEqual(moved, { pgs: 1, objects: 2 * size.objects, bytes: size.bytes })
  })

  it('keeps PGs complete on OSDs that are out, even when CRUSH finds no other OSDs', () => {
    const { pool, unavailable } = predicted('out rack0')
    assert.equal(pool('replicated').conditions.in_the_end.whole, 32)
    assert.equal(pool('replicated').stuck_remapped, 32)
    assert.deepEqual(unavailable, [])
  })

  it('distinguishes degraded, inactive and down PGs when a rack fails', () => {
    const { pool, unavailable, checks } = predicted('down rack0')
    for (const [name, conditions] of [
      ['replicated', ['down', 'inactive', 'degraded']],
      ['erasure', ['down', 'down', 'inactive', 'degraded']],
    ] as const)
      for (const { acting_before: acting, at_once: condition } of pool(name).pgs)
        assert.equal(condition, conditions[acting.filter((osd) => [2, 3, 6, 7].includes(osd)).length])
    assert.deepEqual(unavailable, [
      '7 PGs have too few copies left to be read or recovered',
      '19 PGs fall below min_size',
    ])
    assert.ok(checks.includes('raised OSD_RACK_DOWN') && checks.includes('raised PG_AVAILABILITY'))
  })

  it('recovers from a failed host once it is out, but not PGs that are down', () => {
    const { pool, unavailable } = predicted('down host1 then out host1')
    assert.deepEqual(unavailable, ['3 PGs fall below min_size until they are recovered'])
    assert.equal(pool('erasure').conditions.in_the_end.whole, 16)
    const lost = predicted('down rack0 then out rack0')
      .pool('erasure')
      .pgs.filter((pg) => pg.at_once === 'down')
    assert.deepEqual(new Set(lost.map((pg) => `${pg.in_the_end} ${pg.bytes_moved}`)), new Set(['down 0']))
  })

  it('does not blame a change for PGs that are inactive already', () => {
    assert.deepEqual(predicted('osd set noout', { snapshot: after('down rack0') }).unavailable, [])
  })

  it('finds the data on an OSD that returns, but none on its replacement', () => {
    const back = predicted('up host1', { snapshot: after('down host1') })
    assert.deepEqual([back.pool('replicated').moved.pgs, back.checks.includes('cleared OSD_DOWN')], [0, true])
    const uuid = '9120b76e-31a3-47a8-a66e-f6e5ebc852b5'
    const replaced = predicted(`down osd.5 then osd destroy 5 then osd new ${uuid} 5 then up osd.5`)
    assert.equal(
      sumOf(replaced.pools, ({ moved }) => moved.pgs),
      13,
    )
  })

  it('counts from the acting set of a remapped PG, and reports that the PG is already moving', () => {
    const { up } = placementOf(recorded().map, pgKey({ pool: 2n, seed: 0 }))
    const snapshot = after(`osd pg-temp 2.0 ${up.slice(0, 2).join(' ')}`)
    const { moved, moving_already: already } = predicted('osd stat', { snapshot }).pool('replicated')
    assert.deepEqual([moved.pgs, already], [1, moved])
  })

  for (const pgs of [5, 16, 33, 100])
    it(`keeps a pool's bytes and reaches pg_num ${pgs}`, () => {
      const line = `osd pool set replicated pg_num ${pgs}`
      const { pool, osds } = predicted(line)
      assert.equal(after(line).map.pools.get(2n)!.pgpNum, pgs)
      assert.deepEqual(pool('replicated').stored, { pgs: Math.max(pgs, 32), objects: OBJECTS, bytes: BYTES })
      assert.ok(pool('replicated').moved.pgs > 0)
      assert.ok(Math.abs(sumOf(osds, (osd) => osd.bytes_gained! - osd.bytes_released!)) <= osds.length)
      assert.equal(
        sumOf(osds, (osd) => osd.pgs_after),
        1 + 3 * pgs + 4 * 16,
      )
    })

  it('moves data to a new host, whose size follows from its weight', () => {
    const added = predicted('add host9 like host1').osds.slice(8)
    assert.deepEqual(
      added.map(({ id, usage, bytes_gained: gained }) => [id, usage!.estimated, usage!.total, gained! > 0]),
      [8, 9].map((id) => [id, true, 2 ** 31, true]),
    )
  })

  it('passes the input file to a command', () => {
    const line = 'osd crush reweight-subtree host2 0'
    const input = crushMapBytes(after(line).map.crush)
    assert.deepEqual(predicted('osd setcrushmap', { input }).pools, predicted(line).pools)
    assert.equal(rehearsed('osd setcrushmap', { input: Buffer.from('text') }).prediction, undefined)
  })

  it('creates a pool that needs several epochs, and can change it at once', () => {
    const { pool } = predicted('osd pool create new 8 8 erasure then osd pool set new pg_num 16')
    assert.deepEqual([pool('new').status, pool('new').conditions.at_once.whole], ['created', 16])
  })

  it('names OSDs that cross a ratio; backfill stops before it makes one full', () => {
    const ratios = ['nearfull-ratio 0.19', 'backfillfull-ratio 0.2', 'full-ratio 0.202']
    const line = `${ratios.map((ratio) => `osd set-${ratio}`).join(' then ')} then osd out 1 2`
    const { checks, unavailable } = predicted(line)
    assert.deepEqual(
      checks.toSorted(),
      ['OSD_BACKFILLFULL', 'OSD_NEARFULL', 'PG_BACKFILL_FULL', 'POOL_BACKFILLFULL'].map(
        (code) => `raised ${code}`,
      ),
    )
    assert.deepEqual(unavailable, [])
    assert.match(
      printWhatifResult(rehearsed(line)),
      /^Newly above full \(20.2%\): osd.6\n.*nearfull \(19.0%\): osd.4$/m,
    )
  })

  for (const [line, reason] of [
    ['osd pool rm erasure erasure --yes-i-really-really-mean-it', 'pool erasure is deleted'],
    ['osd set-full-ratio 0.1', 'pool erasure is full'],
    ['osd pause', 'all clients are paused'],
  ] as const)
    it(`reports that data is unavailable when ${reason}`, () => {
      assert.equal(predicted(line).unavailable.at(-1), reason)
    })

  it("refuses as the monitor does, by the cluster's options and file systems, and stops there", () => {
    const remove = 'osd pool rm erasure erasure --yes-i-really-really-mean-it'
    assert.match(
      lastReply(remove, { settings: [['mon_allow_pool_delete', 'false']] }),
      /deletion is disabled/,
    )
    const fs = Buffer.from('[{"metadata_pool_id":2,"data_pool_ids":[3]}]')
    assert.match(lastReply(remove, { snapshot: recorded({ 'fs.json': fs }) }), /in use by CephFS/)
    const { replies, prediction } = rehearsed('osd purge 1 then osd out 1')
    assert.deepEqual(
      [replies.map(({ reply }) => reply.text), prediction],
      [['osd.1 is not `down`.'], undefined],
    )
  })

  for (const [line, why] of [
    ['down rack7', /no OSD or CRUSH bucket rack7/],
    ['down osd.8', /no OSD or CRUSH bucket osd.8/],
    ['down', /name an OSD/],
    ['osd out 1 then', /needs a command before it/],
    ['add host9 like rack0', /rack0 is not a CRUSH bucket that holds only OSDs/],
    ['add host1 like host0', /host1 exists already/],
    ['auth rm client.admin', /only the monitors' commands on OSDs/],
    ['osd reweight-by-utilization', /only the monitors' commands on OSDs/],
    ['config set mon a b', /--set NAME=VALUE/],
    ['osd reweight 1', /missing required parameter weight/],
  ] as const)
    it(`reports what is wrong with \`${line}\``, () => {
      const result = attempted(line)
      assert.match(E.isLeft(result) ? result.left : '', why)
    })

  it('counts PGs with nothing but an osdmap, and says so', () => {
    const snapshot = { ...recorded(), monmap: undefined, statistics: undefined }
    assert.deepEqual(predicted('osd out 1 2', { snapshot }).pool('erasure').moved, {
      pgs: 12,
      objects: null,
      bytes: null,
    })
    const text = printWhatifResult(rehearsed('osd out 1 2', { snapshot }))
    assert.match(text, /no statistics, so only PGs are counted/)
    assert.doesNotMatch(text, /BYTES|USED/)
  })

  it('sums up the pools that do not fit on the screen', () => {
    const creations = Array.from({ length: 9 }, (_, i) => `osd pool create p${i} 2`)
    assert.match(
      printWhatifResult(rehearsed(creations.join(' then '))),
      /^p4 .*\n\(4 more\) +8 .*\n\(all pools\) +67 /m,
    )
  })
})
