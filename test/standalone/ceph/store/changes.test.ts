import assert from 'node:assert/strict'
import { NO_CHANGES, hasChangedKey, withChanges } from '#ceph/store/changes.ts'
import { erase, eraseRange, put } from '#ceph/store/transaction.ts'

const VALUE = Buffer.from('value')

describe('the tracked changes of a store', () => {
  it('are the keys that operations write or erase, until they are read', () => {
    const first = withChanges(NO_CHANGES, [put('kv', '7', VALUE), erase('kv', '1')])
    const both = withChanges(first, [put('mon_config_key', 'config/global/fsid', VALUE)])
    assert.ok(
      hasChangedKey(both, 'kv') &&
        hasChangedKey(both, 'kv', '1') &&
        hasChangedKey(both, 'mon_config_key', 'config/'),
    )
    assert.ok(
      !hasChangedKey(both, 'kv', '2') &&
        !hasChangedKey(both, 'osdmap') &&
        !hasChangedKey(first, 'mon_config_key'),
    )
  })

  it('of an erased range may be any key of the prefix', () => {
    const changes = withChanges(NO_CHANGES, [
      put('kv', 'a', VALUE),
      eraseRange('kv', 'b', 'd'),
      put('kv', 'e', VALUE),
    ])
    assert.ok(hasChangedKey(changes, 'kv', 'c') && !hasChangedKey(changes, 'osdmap'))
  })

  it('are none when a prefix is only compacted', () => {
    const compact = { type: 'compact', prefix: 'kv', key: '', endKey: '' } as const
    assert.ok(!hasChangedKey(withChanges(NO_CHANGES, [compact]), 'kv'))
  })

  it('that already cover everything still do so after further operations', () => {
    assert.ok(hasChangedKey(withChanges('everything', [put('kv', 'a', VALUE)]), 'osdmap'))
  })
})
