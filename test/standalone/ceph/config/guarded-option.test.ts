import assert from 'node:assert/strict'
import { LOGIN_OPTIONS, MONITOR_PATH_OPTIONS } from '#ceph/config/guarded-option.ts'
import { OPTIONS } from '#ceph/config/option.ts'

describe('guarded options', () => {
  it('exist in the table of options', () => {
    const strange = [...MONITOR_PATH_OPTIONS, ...LOGIN_OPTIONS].filter((name) => !OPTIONS.has(name))
    assert.deepEqual(strange, [])
  })

  it('include every path that can be changed at runtime', () => {
    // The text options whose default is a path.
    const paths = [...OPTIONS.values()].filter(
      ({ type, runtime, services, default: text = '' }) =>
        type === 'str' && runtime === true && /(^|=)[/$]/.test(text) && services?.join() !== 'ceph-exporter',
    )
    assert.deepEqual(
      paths.map(({ name }) => name),
      ['mon_cluster_log_file', 'tmp_dir', 'mon_backup_path'],
    )
    assert.ok(paths.every(({ name }) => MONITOR_PATH_OPTIONS.has(name)))
  })
})
