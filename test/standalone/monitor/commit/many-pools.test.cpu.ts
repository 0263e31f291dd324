/** The tests count how often the devices of a CRUSH bucket are listed. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { OSD_STATE, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { checkPgNum } from '#service/osdmap/pool/pool-check.ts'
import { withFullPools } from '#service/osdmap/pool/pool-fullness.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { largeMap, withSmallPools } from '#tools/harness/simulated/large-cluster.ts'

const [OSDS, POOLS] = [64, 100]

/** `walks` counts the visits of the last host. */
const watched = (): { readonly map: OsdMap; readonly walks: () => number } => {
  const map = withSmallPools(largeMap(OSDS, 8), POOLS)
  const host = map.crush.buckets.find((bucket) => bucket?.items.includes(OSDS - 1))!
  const { items } = host
  let walks = 0
  Object.defineProperty(host, 'items', { get: () => (walks++, items) })
  return { map, walks: () => walks }
}

describe('the devices of a rule that many pools use', () => {
  it('are listed once to find the pools of a nearly full OSD', () => {
    const { map, walks } = watched()
    const osds = map.osds.map((osd, id) =>
      id === 3 ? { ...osd, state: osd.state | OSD_STATE.NEARFULL } : osd,
    )
    const { newPools } = withFullPools(
      { ...map, osds },
      emptyIncremental(map.fsid, map.epoch + 1, map.modified),
    )
    const full = [...newPools.values()].filter(({ flags }) => (flags & POOL_FLAG.NEARFULL) !== 0n)
    assert.equal(full.length, POOLS + 1)
    assert.ok(walks() <= 2, `${walks()} times`)
  })

  it('are listed once to check the PGs of many new pools', () => {
    const { map, walks } = watched()
    const { context, state } = freshOsdmap()
    const services = { ...context.services, osdmap: { ...state, map } }
    const refusalOf = (pgNum: number): string | undefined =>
      checkPgNum(
        { ...context, services, release: RELEASE.reef },
        { id: undefined, pgNum, size: 3, crushRule: 0 },
      )?.text
    for (let i = 0; i < POOLS; i++) assert.equal(refusalOf(8), undefined)
    assert.match(refusalOf(65_536) ?? '', /on 64 'in' root OSDs/)
    assert.ok(walks() <= 2, `${walks()} times`)
  })
})
