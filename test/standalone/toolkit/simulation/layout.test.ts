import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { withSimulation, type SimulationOptions } from '#toolkit/launch/simulated-kind.ts'
import { osdCountError, OSDS_MAX, OSDS_MIN } from '#toolkit/simulation/layout.ts'
import { FIRST_MAP_FILE, PLAN_FILE, readPlan } from '#toolkit/simulation/plan.ts'

const DUMPS = join(import.meta.dirname, '../../../fixture/whatif/16')
const NO_DAEMONS = { mgr: undefined, osd: undefined, mds: undefined }

const mapOf = (bytes: Buffer): OsdMap => {
  const map = osdMapOf(bytes)
  assert.ok(E.isRight(map))
  return map.right
}

describe('a new simulation', () => {
  let directory: string
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'simulation-'))))
  afterEach(() => rmSync(directory, { recursive: true }))

  const kindOf = (options: SimulationOptions, osd?: number) =>
    withSimulation(directory, { release: undefined, keyType: CRYPTO_TYPE.aes }, options, {
      ...NO_DAEMONS,
      osd,
    })
  const refusalOf = (options: SimulationOptions, osd?: number): string => {
    const kind = kindOf(options, osd)
    assert.ok(E.isLeft(kind))
    return kind.left
  }

  it('has a limited number of OSDs', () => {
    const counts = [OSDS_MIN - 1, OSDS_MIN, OSDS_MAX, OSDS_MAX + 1, NaN]
    assert.deepEqual(
      counts.map((count) => osdCountError(count) === undefined),
      [false, true, true, false, false],
    )
  })

  it('has the placement of the cluster that it is modelled on, but none of that cluster’s addresses and uuids', () => {
    const kind = kindOf({ like: DUMPS })
    assert.ok(E.isRight(kind))
    const original = mapOf(readFileSync(join(DUMPS, 'osdmap')))
    const own = mapOf(expectDefined(kind.right.files?.get(FIRST_MAP_FILE), 'an osdmap'))
    assert.deepEqual([own.crush, own.poolNames], [original.crush, original.poolNames])
    assert.deepEqual(
      own.osds
        .flatMap((osd) => [osd.clientAddrs, osd.clusterAddrs, osd.hbBackAddrs, osd.hbFrontAddrs])
        .flatMap(unpackAddrs),
      [],
    )
    const uuids = [original, own].flatMap(({ fsid, osds }) => [fsid, ...osds.map(({ uuid }) => uuid)])
    assert.equal(new Set(uuids).size, uuids.length)
    assert.ok(kind.right.settings?.every(([name]) => !/addr|network|host|key/.test(name)))
  })

  it('starts only from dumps', () => {
    writeFileSync(join(directory, 'CURRENT'), '')
    assert.match(refusalOf({ like: directory }), /contains no dumps; create them with monclave whatif --save/)
  })

  it('needs a new cluster without real OSDs', () => {
    assert.match(refusalOf({ simulate: 10 }, 1), /can have no other OSDs/)
    writeFileSync(join(directory, 'monmap'), '')
    assert.match(refusalOf({ simulate: 10 }), /has a cluster already/)
  })

  for (const options of [{ simulate: 10 }, { like: DUMPS }])
    it(`continues with the same value of ${Object.keys(options).join()}, and with no other`, () => {
      const first = kindOf(options)
      assert.ok(E.isRight(first))
      for (const [name, bytes] of first.right.files ?? []) writeFileSync(join(directory, name), bytes)
      writeFileSync(join(directory, 'monmap'), '')
      assert.deepEqual(kindOf(options), E.right({ release: undefined, keyType: CRYPTO_TYPE.aes }))
      for (const other of [{ simulate: 11 }, { like: directory }])
        assert.match(refusalOf(other), /has a different simulation/)
    })

  it('reads version 1 of its file, and no later one', () => {
    const osds = [{ id: 0, bytes: 100, otherBytes: -1, isStopped: true }]
    const plan = { version: 1, secret: '00', bytesPerSecond: 5, osds, pools: { 1: [[10, 1]] } }
    writeFileSync(join(directory, PLAN_FILE), JSON.stringify(plan))
    assert.deepEqual(readPlan(directory), E.right(plan))
    writeFileSync(join(directory, PLAN_FILE), JSON.stringify({ ...plan, version: 2 }))
    assert.ok(E.isLeft(readPlan(directory)))
  })
})
