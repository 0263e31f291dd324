/** Input that the stock client or a real OSD does not send. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { ERRNO } from '#ceph/errno.ts'
import { put } from '#ceph/store/transaction.ts'
import { readSpiritJson } from '#service/osdmap/erasure/spirit-json.ts'
import { withOsdsUp } from '#tools/harness/service/osds.ts'

describe('the osdmap service', () => {
  it('does not take a property of Object.prototype for a state in `osd tree`', () => {
    for (const state of ['__proto__', 'toString'])
      assert.equal(withOsdsUp(1).command({ prefix: 'osd tree', states: [state] }).code, -ERRNO.EINVAL)
  })

  it('lists at most 1024 CPUs of an OSD in `osd numa-status`', () => {
    const harness = withOsdsUp(1)
    for (const cpus of ['0-1022,1023', '0-4294967296']) {
      const metadata = toBytes((w) => encodeStringMap(w, new Map([['numa_node_cpus', cpus]])))
      harness.commit([put('osd_metadata', '0', metadata)])
      assert.match(
        harness.command({ prefix: 'osd numa-status', format: 'json' }).data.toString(),
        /\[0,1,.*,1022,1023\]/,
      )
    }
  })

  it('parses null in the JSON of an erasure code profile', () => {
    assert.deepEqual(readSpiritJson('null'), E.right(null))
    assert.deepEqual(readSpiritJson('{"k":null}'), E.right(new Map([['k', null]])))
  })
})
