/** The tables of options have the format that the code expects. The code does not check it: that would delay every start. */
import assert from 'node:assert/strict'
import * as t from 'io-ts'
import changes from '#ceph/config/newer-options.json' with { type: 'json' }
import { OPTIONS, type Option, optionsForRelease } from '#ceph/config/option.ts'
import { defaultValue } from '#ceph/config/option-value.ts'
import table from '#ceph/config/options.json' with { type: 'json' }
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const keyof = <K extends string>(...keys: readonly K[]): t.KeyofC<Record<K, null>> =>
  t.keyof(Object.fromEntries(keys.map((key) => [key, null])) as Record<K, null>)

const texts = t.readonlyArray(t.string)
const Row = t.intersection([
  t.strict({
    name: t.string,
    type: keyof(
      'bool',
      'int',
      'uint',
      'str',
      'float',
      'size',
      'secs',
      'millisecs',
      'addr',
      'addrvec',
      'uuid',
    ),
    level: keyof('basic', 'advanced', 'dev', 'unknown'),
  }),
  t.partial({
    default: t.string,
    daemonDefault: t.string,
    min: t.string,
    max: t.string,
    enumValues: texts,
    flags: texts,
    services: texts,
    tags: texts,
    seeAlso: texts,
    desc: t.string,
    longDesc: t.string,
    runtime: t.boolean,
    observed: t.boolean,
    subsystem: t.boolean,
  }),
])

/** Whether a row is a valid option. */
const isOption = (row: unknown): row is Option => Row.is(row)

describe('the tables of options', () => {
  it('contain only valid options', () => {
    assert.deepEqual(
      table.filter((row) => !isOption(row)),
      [],
    )
  })

  it('have only defaults that are valid values of their options', () => {
    assert.doesNotThrow(() => [...OPTIONS.values()].map(defaultValue))
  })

  it('give each release its own options', () => {
    const releasesWith = (name: string): readonly number[] =>
      [16, 17, 18, 19, 20, 21].filter((release) => optionsForRelease(release).has(name))
    assert.deepEqual(releasesWith('mon_debug_no_require_quincy'), [17, 18])
    assert.deepEqual(releasesWith('mon_fsmap_prune_threshold'), [19, 20, 21])
    assert.deepEqual(releasesWith('mon_warn_on_colocated_monitors'), [21])
  })

  it('let `config set` take an option of a later point release', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: { monclave_release: 'tentacle' } })
    quorum.startAll()
    const option = { who: 'client.rgw', name: 'rgw_crypt_sse_algorithm' }
    const codes = ['aes-256-gcm', 'rot13'].map(
      (value) => quorum.ask(0, { prefix: 'config set', ...option, value }).code,
    )
    assert.deepEqual(codes, [0, -22])
    assert.equal(
      quorum.ask(0, { prefix: 'config get', who: option.who, key: option.name }).data,
      'aes-256-gcm\n',
    )
  })

  it('list the removed and the new options of each later release', () => {
    for (const [release, { gone, rows }] of Object.entries(changes)) {
      assert.match(release, /^\d+$/)
      assert.ok(texts.is(gone))
      assert.deepEqual(
        (rows as readonly unknown[]).filter((row) => !isOption(row)),
        [],
      )
    }
  })
})
