import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import { Starts } from '#daemon/start/restart.ts'

describe('the restarts of a monitor', () => {
  it('go on while its addresses or its monmap change, and end with the cause when a start repeats an earlier one', () => {
    const starts = new Starts()
    const start = (port: number, epoch: number): E.Either<string, void> => {
      const result = starts.check({
        monmap: { ...EMPTY_MON_MAP, epoch },
        addrs: [entityAddr('msgr2', '192.0.2.1', port)],
      })
      starts.ended('the cause')
      return result
    }
    assert.deepEqual([start(1, 1), start(2, 1), start(1, 2)].map(E.isRight), [true, true, true])
    assert.match(
      E.toUnion(start(2, 1)) ?? '',
      /^the cause, but it would start at v2:192\.0\.2\.1:2\/0 with the monmap of epoch 1 again/,
    )
  })
})
