/** The monmap of a cluster that does not exist yet. */
import assert from 'node:assert/strict'
import { parseAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { nameMon, withInitialMembers } from '#ceph/map/mon-map/seed.ts'

const at = (text: string) => parseAddrvec(text) ?? []

const map = initialMonMap(
  '59b9cebe-caae-4653-9c65-c861d9e195dd',
  [monInfo('noname-a', at('v2:10.0.0.1:3300')), monInfo('noname-b', at('v2:10.0.0.2:3300'))],
  UTIME_ZERO,
)

const shown = ({ ranks, mons }: MonMap): readonly string[] =>
  ranks.map((name) => `${name} ${printAddrvec(mons.get(name)?.publicAddrs ?? [])}`)

describe('the first monmap', () => {
  it('learns the name of a monitor from its address, and keeps names that it has', () => {
    const named = nameMon(map, 'x', at('v2:10.0.0.2:3300'))
    assert.deepEqual(shown(named), ['noname-a v2:10.0.0.1:3300/0', 'x v2:10.0.0.2:3300/0'])
    assert.equal(nameMon(named, 'y', at('v2:10.0.0.2:3300')), named)
  })

  it('has exactly the initial members, of which only this monitor has an address at first', () => {
    const own = at('v2:10.0.0.2:3300')
    const { map: members, removed } = withInitialMembers(map, ['a', 'b', 'c'], 'b', own)
    assert.deepEqual(shown(members), ['a v1:0.0.0.0:0/1', 'c v1:0.0.0.0:0/3', 'b v2:10.0.0.2:3300/0'])
    assert.deepEqual(removed.map(printAddrvec), ['v2:10.0.0.1:3300/0', 'v2:10.0.0.2:3300/0'])
  })

  it('lacks this monitor when it is not an initial member', () => {
    assert.deepEqual(shown(withInitialMembers(map, ['a'], 'b', at('v2:10.0.0.2:3300')).map), [
      'a v1:0.0.0.0:0/1',
    ])
  })
})
