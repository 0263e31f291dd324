import assert from 'node:assert/strict'
import { osdMapBytes, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { Osd, OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { largeMap, uuidOf } from '#tools/harness/simulated/large-cluster.ts'
import { beforeFirstEpoch, right } from './sequence.ts'

const withOsd = (map: OsdMap, id: number, change: (osd: Osd) => Partial<Osd>): OsdMap => ({
  ...map,
  osds: map.osds.map((osd, i) => (i === id ? { ...osd, ...change(osd) } : osd)),
})

describe('a full osdmap that is decoded with another map as its template', () => {
  const like = right(packedOsdMapOf(osdMapBytes(largeMap(300, 8))))
  const addrs = like.osds[0]!.clientAddrs
  const others: Readonly<Record<string, OsdMap>> = {
    nothing: like,
    'the number of OSDs': { ...like, osds: like.osds.slice(0, -1) },
    'the CRUSH map': { ...like, crush: { ...like.crush, ruleNames: new Map([[0, 'other']]) } },
    'a uuid': withOsd(like, 299, () => ({ uuid: uuidOf(7777) })),
    'an info': withOsd(like, 128, ({ info }) => ({ info: { ...info, upThru: 99 } })),
    'an xinfo': withOsd(like, 127, ({ xinfo }) => ({ xinfo: { ...xinfo, deadEpoch: 99 } })),
    ...Object.fromEntries(
      ['clientAddrs', 'clusterAddrs', 'hbBackAddrs', 'hbFrontAddrs'].map((name) => [
        name,
        withOsd(like, 200, () => ({ [name]: addrs })),
      ]),
    ),
  }

  for (const [what, other] of Object.entries(others))
    it(`is the same as without a template, if ${what} differs`, () => {
      const bytes = osdMapBytes(other)
      assert.equal(bytes.equals(osdMapBytes(like)), other === like)
      const map = right(packedOsdMapOf(bytes, like))
      assert.deepEqual(map, right(packedOsdMapOf(bytes)))
      assert.ok(osdMapBytes(map).equals(bytes))
    })

  it('shares the unchanged parts with the template, and is also correct if nothing is unchanged', () => {
    const bytes = osdMapBytes(others['an info']!)
    const map = right(packedOsdMapOf(bytes, like))
    assert.equal(map.crush, like.crush)
    assert.equal(map.osds[5]!.xinfo, like.osds[5]!.xinfo)
    assert.deepEqual(right(packedOsdMapOf(bytes, beforeFirstEpoch)), map)
  })
})
