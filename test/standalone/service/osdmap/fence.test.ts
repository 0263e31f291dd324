import assert from 'node:assert/strict'
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { emptyIncremental, type Incremental } from '#ceph/map/osd-map/incremental.ts'
import { withAddrsBlocklisted } from '#service/osdmap/osd/fence.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'

// `fence` reads only the incremental.
const pendingOf = (inc: Incremental): OsdmapPending => ({ inc }) as unknown as OsdmapPending

describe('fencing a daemon', () => {
  const until = { sec: 100, nsec: 0 }
  const v2 = entityAddr('msgr2', '127.0.0.1', 6800, 7)
  const v1 = entityAddr('legacy', '127.0.0.1', 6801, 7)
  const keys = [6800, 6801].map((port) => addrKey(entityAddr('any', '127.0.0.1', port, 7)))

  it('blocklists all its addresses, whichever protocol they use', () => {
    const pending = pendingOf(emptyIncremental('', 2, until))
    assert.deepEqual(
      [...withAddrsBlocklisted(pending, [v2, v1], until).inc.newBlocklist],
      keys.map((key) => [key, until]),
    )
  })
})
