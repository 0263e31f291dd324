/** The warnings about options that keep a local cluster from starting. */
import assert from 'node:assert/strict'
import { conflictWarnings } from '#toolkit/launch/setting/setting-conflict.ts'

type Values = Readonly<Record<string, string>>

const NO_AUTH = { auth_cluster_required: 'none', auth_service_required: 'none', auth_client_required: 'none' }

const warningsOf = (values: Values, osds = 1): string =>
  conflictWarnings({ valueOf: (name) => values[name], osds, hasDaemons: osds > 0, rgw: osds > 0 }).join('\n')

describe('options of a local cluster', () => {
  it('get no warning if they work together', () => {
    for (const values of [{}, NO_AUTH, { auth_supported: 'none' }, { ms_mon_service_mode: 'crc' }])
      assert.equal(warningsOf(values), '')
    assert.equal(warningsOf({ osd_pool_default_size: '3' }, 3), '')
    assert.equal(warningsOf({ osd_pool_default_size: '3', auth_cluster_required: 'none' }, 0), '')
  })

  const CONFLICTS: readonly (readonly [Values, RegExp, osds?: number])[] = [
    [{ auth_client_required: 'none' }, /auth_client_required \(none\) and auth_service_required \(cephx\)/],
    [{ auth_cluster_required: 'none' }, /give all auth_\*_required the same value/],
    [{ ...NO_AUTH, ms_service_mode: 'secure' }, /needs cephx, .* add crc to ms_service_mode/],
    [{ ms_client_mode: 'crc', ms_service_mode: 'secure' }, /nothing in common/],
    [{ osd_pool_default_size: '3' }, /is 3, but the cluster has 2 OSDs/, 2],
    [{ osd_crush_chooseleaf_type: '1' }, /all OSDs are on one host/, 3],
    [{ osd_crush_initial_weight: '0' }, /until you reweight/, 2],
    [{ osd_class_load_list: 'rbd rgw_gc' }, /needs rgw in osd_class_load_list/],
  ]
  for (const [values, warning, osds] of CONFLICTS)
    it(`get a warning with ${JSON.stringify(values)}`, () => assert.match(warningsOf(values, osds), warning))
})
