import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { OPTIONS, optionNamed, optionsForRelease } from '#ceph/config/option.ts'
import { defaultValue, parseOptionValue, printOptionValue } from '#ceph/config/option-value.ts'

const parsed = (name: string, text: string): string => {
  const value = parseOptionValue(optionNamed(name), text)
  return E.isRight(value) ? printOptionValue(value.right) : `error: ${value.left}`
}

describe('an option’s value', () => {
  const cases: readonly [name: string, text: string, printed: string][] = [
    ['mon_lease', '5', '5.000000'],
    ['mon_lease', '.25', '0.250000'],
    ['mon_lease', '1e2', '100.000000'],
    ['mon_lease', '1e30', '1000000000000000019884624838656.000000'],
    ['mon_lease', 'abc', "error: strict_strtod: expected double, got: 'abc'"],
    ['mon_lease', '5x', "error: strict_strtod: garbage at end of string. got: '5x'"],
    ['mon_lease_ack_timeout_factor', '1', "error: Value '1.000000' is below minimum 1.000100"],
    ['cephsqlite_lock_renewal_timeout', ' +500ms', '500'],
    ['cephsqlite_lock_renewal_timeout', '100.5', '100'],
    ['cephsqlite_lock_renewal_timeout', '-1', "error: Value '-1' is below minimum 100"],
    ['cephsqlite_lock_renewal_timeout', 'x', "error: 'x' is not a number of milliseconds"],
    [
      'cephsqlite_lock_renewal_timeout',
      '18446744073709551616',
      "error: '18446744073709551616' is not a number of milliseconds",
    ],
    ['paxos_min', '2K', '2000'],
    ['paxos_min', '-3', '-3'],
    ['paxos_min', '1Z', 'error: strict_si_cast: unit prefix not recognized'],
    ['paxos_min', '', 'error: strict_sistrtoll: value not specified'],
    ['paxos_min', '9E', '9000000000000000000'],
    ['paxos_min', '10E', 'error: strict_sistrtoll: value out of range'],
    ['paxos_min', '1x3', 'error: strict_si_cast: unit prefix not recognized'],
    ['mon_max_pg_per_osd', '-3', 'error: strict_sistrtoll: value should not be negative'],
    ['mon_max_pg_per_osd', '0', "error: Value '0' is below minimum 1"],
    ['mon_data_size_warn', '2Gi', '2147483648'],
    ['mon_data_size_warn', '2G', '2147483648'],
    ['mon_data_size_warn', '1Bi', 'error: strict_iecstrtoll: illegal prefix "Bi"'],
    ['mon_data_size_warn', '1KiB', '1024'],
    ['mon_data_size_warn', '1Kix', 'error: strict_iecstrtoll: illegal prefix (length > 2)'],
    ['mon_data_size_warn', 'K', "error: Expected option value to be integer, got ''"],
    ['mgr_tick_period', '1h 30m', '5400'],
    ['mgr_tick_period', '2 fortnights', "error: unrecogized unit 'fortnights'"],
    ['mgr_tick_period', 'x', 'error: expected digit'],
    ['mon_allow_pool_delete', 'TRUE', 'true'],
    ['mon_allow_pool_delete', '0', 'false'],
    ['mon_allow_pool_delete', 'yes', "error: Expected option value to be integer, got 'yes'"],
    [
      'osd_pool_default_type',
      'raid',
      "error: 'raid' is not one of the permitted values: replicated, erasure",
    ],
    ['fsid', 'C2A1FB06-18BF-4B0F-8b3d-08a7a4b3a6c1', 'c2a1fb06-18bf-4b0f-8b3d-08a7a4b3a6c1'],
    ['fsid', 'abc', 'error: '],
    ['fsid', '{c2a1fb06-18bf-4b0f-8b3d-08a7a4b3a6c1}', 'c2a1fb06-18bf-4b0f-8b3d-08a7a4b3a6c1'],
    ['fsid', 'c2a1fb0618bf4b0f8b3d08a7a4b3a6c1', 'c2a1fb06-18bf-4b0f-8b3d-08a7a4b3a6c1'],
    ['fsid', 'c2a1fb06-18bf4b0f8b3d08a7a4b3a6c1', 'error: '],
    ['mon_pg_warn_max_object_skew', '0x10', '16.000000'],
    ['mon_pg_warn_max_object_skew', '-0x1.8p4', '-24.000000'],
    ['mon_pg_warn_max_object_skew', 'infinity', 'inf'],
    [
      'mon_pg_warn_max_object_skew',
      '1e-400',
      "error: strict_strtod: floating point overflow or underflow parsing '1e-400'",
    ],
    ['debug_mon', '3', '3/3'],
    ['debug_ms', '5,10', '5/5'],
    ['debug_ms', '10 10', '10/10'],
    ['debug_ms', '5/', '5/5'],
    ['debug_ms', '1 / 5', '1/1'],
    ['debug_ms', '0/00', '0/00'],
    ['debug_ms', '-1', 'error: value must be in range [0, 99]'],
    ['debug_ms', '5/100', 'error: value must be in range [0, 99]'],
    ['public_addr', '10.0.0.1', 'v2:10.0.0.1:0/0'],
    ['public_addr', '[10.0.0.1]:3300', 'v2:10.0.0.1:3300/0'],
    ['public_addr', 'any:10.0.0.1', '10.0.0.1:0/0'],
    ['public_addrv', '[10.0.0.1:3300]', 'v2:10.0.0.1:3300/0'],
    ['public_addrv', '[::1]', 'v2:[::1]:0/0'],
    ['debug_mon', '20/30', '20/30'],
    ['debug_mon', 'a', 'error: value must take the form N or N/M, where N and M are integers'],
    ['public_addr', 'nowhere', 'error: '],
  ]
  for (const [name, text, printed] of cases)
    it(`${name} = ${text === '' ? 'nothing' : text}: ${printed}`, () => {
      assert.equal(parsed(name, text), printed)
    })

  it('has a default for every option', () => {
    for (const option of OPTIONS.values()) assert.doesNotThrow(() => defaultValue(option), option.name)
    const countIn = (release: number): number =>
      [...optionsForRelease(release).keys()].filter((name) => !/^(?:monclave|mon_backup)_/.test(name)).length
    assert.deepEqual([countIn(RELEASE.pacific), countIn(RELEASE.tentacle)], [1808, 2146])
  })

  it('prints as text that parses to the same value', () => {
    const refused: string[] = []
    // As in Ceph, these lists of names become bit masks.
    const normalized = new Map([
      ['rbd_default_features', '61'],
      ['rbd_qos_exclude_ops', '0'],
    ])
    for (const option of OPTIONS.values()) {
      const value = defaultValue(option)
      const again = parseOptionValue(option, printOptionValue(value))
      if (E.isLeft(again)) refused.push(option.name)
      // Six decimals are printed.
      else if (typeof value === 'number' && option.type === 'float')
        assert.ok(Math.abs(Number(again.right) - value) <= 5e-7, option.name)
      else assert.deepEqual(again.right, normalized.get(option.name) ?? value, option.name)
    }
    // These defaults of Ceph violate their own limits.
    assert.deepEqual(refused, ['bdev_type', 'rgw_rados_pool_recovery_priority', 'crimson_reactor_backend'])
  })
})
