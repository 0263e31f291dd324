import assert from 'node:assert/strict'
import { kvService } from '#service/kv/service.ts'
import { pendingOps } from '#tools/harness/service/completed.ts'
import { SmallMonitor } from '../small-monitor.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'

describe('a version of kv', () => {
  it('is written as the version counter, the delta, and the changed keys in order', () => {
    const { context } = new SmallMonitor('kv', FSID)
    const ops = pendingOps(kvService, context, {
      changes: new Map([
        ['b', undefined],
        ['a', Buffer.from('1')],
      ]),
    })
    assert.deepEqual(
      ops.map((op) => [op.type, op.prefix, op.key, 'value' in op ? op.value.toString('hex') : '']),
      [
        ['put', 'kv', 'last_committed', '0200000000000000'],
        ['put', 'kv', '2', '02000000' + '0100000061' + '01' + '0100000031' + '0100000062' + '00'],
        ['put', 'mon_config_key', 'a', '31'],
        ['erase', 'mon_config_key', 'b', ''],
      ],
    )
  })
})
